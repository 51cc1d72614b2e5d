namespace Netcd.Client.Watch;

/// <summary>
/// Decides when the watch stream leaves a silent member. Used inside the stream's gate.
/// </summary>
/// <remarks>
/// A progress request without a response does not prove that the member is frozen: members ignore the request while a
/// watch catches up, and etcd's proxy always ignores it. After a silent interval the stream therefore probes the member
/// with a separate call, and moves only if the probe gets no response either.
/// </remarks>
internal sealed class WatchHeartbeat
{
    /// <summary>A frozen member is left after at most three intervals.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private const int MaxSilentIntervals = 16;

    private bool _hasReceived;
    private int _silentIntervals;
    private int _toleratedIntervals = 1;

    /// <summary>Starts counting for a new stream.</summary>
    public void Opened() => (_hasReceived, _silentIntervals) = (false, 0);

    /// <summary>Records any message on the stream.</summary>
    public void Received() => _hasReceived = true;

    /// <summary>Records a response to a progress request.</summary>
    public void ReceivedProgress() => _toleratedIntervals = 1;

    /// <summary>Records a response to a probe.</summary>
    public void ReceivedProbe() => (_hasReceived, _toleratedIntervals) = (true, 1);

    /// <summary>Ends an interval and returns whether nothing was received during it.</summary>
    public bool EndInterval()
    {
        _silentIntervals = _hasReceived ? 0 : _silentIntervals + 1;
        _hasReceived = false;
        return _silentIntervals > 0;
    }

    /// <summary>
    /// Returns whether the member has been silent for too long. The next member then gets twice as much time, so that a
    /// slow network or an overloaded cluster does not keep the stream moving forever.
    /// </summary>
    public bool TryGiveUp()
    {
        if (_silentIntervals <= _toleratedIntervals)
        {
            return false;
        }

        _toleratedIntervals = Math.Min(2 * _toleratedIntervals, MaxSilentIntervals);
        return true;
    }
}
