namespace Netcd.Client.Connection;

/// <summary>Pauses between attempts, with jitter: 25 ms at first, and twice as long each time. For one task.</summary>
/// <param name="clock">The client's clock.</param>
/// <param name="longest">The limit of a pause, by default a second.</param>
internal sealed class Backoff(TimeProvider clock, TimeSpan? longest = null)
{
    private static readonly TimeSpan First = TimeSpan.FromMilliseconds(25);

    private readonly TimeSpan _longest = longest ?? TimeSpan.FromSeconds(1);
    private TimeSpan _next = First;

    /// <summary>Something worked: the next pause is short again.</summary>
    public void Reset() => _next = First;

    /// <summary>Pauses.</summary>
    public Task WaitAsync(CancellationToken cancellation) => Task.Delay(Next(), clock, cancellation);

    /// <summary>Returns the length of the next pause.</summary>
    public TimeSpan Next()
    {
        TimeSpan pause = _next;
        _next = pause * 2 < _longest ? pause * 2 : _longest;
        return pause * (0.8 + (0.4 * Random.Shared.NextDouble()));
    }
}
