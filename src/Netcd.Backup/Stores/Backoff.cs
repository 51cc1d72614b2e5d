namespace Netcd.Backup.Stores;

/// <summary>
/// Times the attempts of one request. It is more patient than the SDK's default, because one failed request ends a
/// whole restore.
/// </summary>
internal sealed class Backoff(TimeProvider clock)
{
    /// <summary>The number of times that a request is sent at most.</summary>
    public const int MaxAttempts = 7;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(125);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(20);

    // This ends a series of timeouts, each of which takes a minute, before all attempts are used. It counts from the
    // first failure, because a transfer over a slow link may have made progress for much longer.
    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(90);

    private long? _firstFailure;
    private int _failures;
    private TimeSpan _pause;

    /// <summary>Records a failure, and returns whether an attempt is left.</summary>
    /// <param name="retryAfter">The pause that the server asked for, or null.</param>
    public bool TrySchedule(TimeSpan? retryAfter = null)
    {
        _firstFailure ??= clock.GetTimestamp();

        // The low digits of the timestamp are random enough to keep members from retrying in step.
        double jitter = 0.5 + ((ulong)clock.GetTimestamp() % 997 / 1994.0);
        _pause = FirstPause * (1 << _failures) * jitter;
        _pause = retryAfter > _pause ? retryAfter.Value : _pause;
        return ++_failures < MaxAttempts && clock.GetElapsedTime(_firstFailure.Value) <= MaxDuration;
    }

    /// <summary>Completes when the next attempt is due.</summary>
    public Task WaitAsync() => Task.Delay(_pause < MaxPause ? _pause : MaxPause, clock);
}
