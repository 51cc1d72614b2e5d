using Netcd.Core.Runtime.World;

namespace Netcd.Core.State.Backend;

/// <summary>
/// Decides when a commit is due: on request, when the buffer is large, or an interval after the first buffered write.
/// Even a small buffer waits no longer, because operators restore from copies of the file. Thread-safe.
/// </summary>
internal sealed class CommitTrigger : IDisposable
{
    private readonly IWorld _world;
    private readonly BackendOptions _options;
    private readonly ILoop _loop;
    private readonly ITimer _timer;
    private bool _isDue;
    private bool _isTimerArmed;

    public CommitTrigger(IWorld world, BackendOptions options, ILoop loop)
    {
        (_world, _options, _loop) = (world, options, loop);
        _timer = world.Clock.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Whether the loop must commit in its next turn.</summary>
    public bool IsDue => Volatile.Read(ref _isDue);

    /// <summary>Requests a commit now.</summary>
    public void RequestNow()
    {
        Volatile.Write(ref _isDue, true);
        _loop.Wake();
    }

    /// <summary>Requests a commit within the batch interval.</summary>
    public void RequestSoon()
    {
        if (!Interlocked.Exchange(ref _isTimerArmed, true))
        {
            _timer.Change(_options.BatchInterval, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Schedules the commit of a buffer that has grown to this size.</summary>
    public void OnBuffered(int operations, long bytes)
    {
        if (operations == 0)
        {
            return;
        }

        if (operations >= _options.BatchLimit || bytes >= _options.CommitBytes)
        {
            if (!IsDue)
            {
                RequestNow();
            }
        }
        else
        {
            RequestSoon();
        }
    }

    /// <summary>
    /// Forgets all requests. Call it before a commit takes its waiters and freezes the buffer, so that anything that
    /// misses this commit requests the next one.
    /// </summary>
    public void Reset()
    {
        Volatile.Write(ref _isDue, false);
        Volatile.Write(ref _isTimerArmed, false);
    }

    public void Dispose() => _timer.Dispose();

    private void OnTimer()
    {
        if (_world.Buggify(BuggifyPoint.CommitLate))
        {
            _timer.Change(20 * _options.BatchInterval, Timeout.InfiniteTimeSpan);
        }
        else
        {
            RequestNow();
        }
    }
}
