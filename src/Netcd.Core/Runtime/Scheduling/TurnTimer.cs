namespace Netcd.Core.Runtime.Scheduling;

/// <summary>
/// Checks the uploads that have a turn. A timer for each would wake threads thousands of times per second. Thread-safe.
/// </summary>
internal sealed class TurnTimer(TimeProvider clock)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Upload, long> _startedAt = [];
    private ITimer? _timer;

    public void Start(Upload upload)
    {
        lock (_lock)
        {
            _startedAt[upload] = clock.GetTimestamp();
            _timer ??= clock.CreateTimer(_ => Check(), null, Upload.CheckInterval, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Ends the checks of an upload. A check that has begun may still run.</summary>
    public void Stop(Upload upload)
    {
        lock (_lock)
        {
            _startedAt.Remove(upload);
        }
    }

    private void Check()
    {
        List<Upload> due;
        lock (_lock)
        {
            due = [.. _startedAt.Keys.Where(each => clock.GetElapsedTime(_startedAt[each]) > Upload.CheckInterval / 2)];
            if (_startedAt.Count > 0)
            {
                _timer!.Change(Upload.CheckInterval, Timeout.InfiniteTimeSpan);
            }
            else
            {
                _timer!.Dispose();
                _timer = null;
            }
        }

        due.ForEach(static upload => upload.Check());
    }
}
