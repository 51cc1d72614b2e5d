namespace Netcd.Client.Connection;

/// <summary>Pauses between attempts: 25 ms at first, twice as long each time, a second at most. For one task.</summary>
/// <param name="clock">The client's clock.</param>
internal sealed class Backoff(TimeProvider clock)
{
    private static readonly TimeSpan First = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(1);

    private TimeSpan _next = First;

    /// <summary>Something worked: the next pause is short again.</summary>
    public void Reset() => _next = First;

    /// <summary>Pauses.</summary>
    public Task WaitAsync(CancellationToken cancellation) => Task.Delay(Next(), clock, cancellation);

    /// <summary>Returns the length of the next pause.</summary>
    public TimeSpan Next()
    {
        TimeSpan pause = _next;
        _next = pause * 2 < Longest ? pause * 2 : Longest;
        return pause * (0.8 + (0.4 * Random.Shared.NextDouble()));
    }
}
