namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Computes how long a leader may be silent before a follower suspects it: 2.5 heartbeat intervals, or twice the
/// longest delay of the last five to ten minutes if that is more. Raft loop only.
/// </summary>
internal sealed class SilenceLimit(RaftLoopOptions options)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5);

    private TimeSpan _periodStart;
    private TimeSpan _longest;
    private TimeSpan _longestBefore;

    /// <summary>Returns the limit, or null if it would not be shorter than the election timeout.</summary>
    public TimeSpan? At(TimeSpan now)
    {
        Rotate(now);
        TimeSpan delay = _longest > _longestBefore ? _longest : _longestBefore;
        TimeSpan limit = 2 * delay > 2.5 * options.TickInterval ? 2 * delay : 2.5 * options.TickInterval;
        return options.AdaptiveElectionTimeout && limit < options.ElectionTimeout ? limit : null;
    }

    /// <summary>Records a gap between two messages of a live leader, or a pause of this process.</summary>
    public void Observe(TimeSpan delay, TimeSpan now)
    {
        Rotate(now);

        // A delay that causes an election in etcd too is a failure, and says nothing about ordinary jitter.
        if (delay > _longest && delay < options.ElectionTimeout)
        {
            _longest = delay;
        }
    }

    private void Rotate(TimeSpan now)
    {
        if (now - _periodStart >= Period)
        {
            _longestBefore = now - _periodStart < 2 * Period ? _longest : TimeSpan.Zero;
            (_periodStart, _longest) = (now, TimeSpan.Zero);
        }
    }
}
