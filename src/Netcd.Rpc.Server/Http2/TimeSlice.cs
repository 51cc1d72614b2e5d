namespace Netcd.Rpc.Http2;

/// <summary>
/// Limits how long one connection occupies a thread that other connections wait for. Not thread-safe.
/// </summary>
internal sealed class TimeSlice(TimeProvider clock)
{
    // Most batches have fewer steps than this, and never read the clock.
    private const int StepsPerCheck = 32;

    private static readonly TimeSpan Length = TimeSpan.FromMilliseconds(3);

    private long _steps;
    private long _start;

    /// <summary>Begins a new slice, after the connection has given up its thread.</summary>
    public void Restart() => _steps = 0;

    /// <summary>Counts a finished step, and returns false if the slice has ended.</summary>
    public bool TryContinue()
    {
        if (++_steps % StepsPerCheck != 0)
        {
            return true;
        }

        long now = clock.GetTimestamp();
        _start = _steps == StepsPerCheck ? now : _start;
        return clock.GetElapsedTime(_start, now) < Length;
    }
}
