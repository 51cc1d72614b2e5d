using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Warns when the leader's heartbeats to a member are too far apart. That reveals an overloaded machine or disk before
/// the other members elect a new leader. Raft loop only.
/// </summary>
internal sealed class LateHeartbeatDetector(TimeProvider clock, TimeSpan interval, RaftMetrics metrics, ILog log)
{
    private readonly Dictionary<ulong, long> _lastSent = [];

    /// <summary>Records that a heartbeat is being sent to a member.</summary>
    public void OnSend(ulong member)
    {
        long now = clock.GetTimestamp();
        if (_lastSent.TryGetValue(member, out long last) && clock.GetElapsedTime(last, now) - (2 * interval) is { Ticks: > 0 } late)
        {
            metrics.HeartbeatSendFailures.Add();
            log.Warn("leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk", [
                ("to", MemberIds.ToText(member)),
                ("heartbeat-interval", interval),
                ("expected-duration", 2 * interval),
                ("exceeded-duration", late)]);
        }

        _lastSent[member] = now;
    }

    /// <summary>Discards the earlier send times after a change of leader or role.</summary>
    public void Reset() => _lastSent.Clear();
}
