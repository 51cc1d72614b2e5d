using Netcd.Raft;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Replication.Consensus;

/// <summary>The metrics about leadership and proposals. Thread-safe.</summary>
internal sealed class RaftMetrics(MetricRegistry registry)
{
    private readonly Gauge _hasLeader = registry.Gauge("etcd_server_has_leader", "Whether or not a leader exists. 1 is existence, 0 is not.");
    private readonly Gauge _isLeader = registry.Gauge("etcd_server_is_leader", "Whether or not this member is a leader. 1 if is, 0 otherwise.");
    private readonly Counter _leaderChanges = registry.Counter("etcd_server_leader_changes_seen_total", "The number of leader changes seen.");

    /// <summary>Commit index.</summary>
    public Gauge Committed { get; } = registry.Gauge("etcd_server_proposals_committed_total", "The total number of consensus proposals committed.");

    /// <summary>Applied index.</summary>
    public Gauge Applied { get; } = registry.Gauge("etcd_server_proposals_applied_total", "The total number of consensus proposals applied.");

    /// <summary>The requests that are waiting for their entry to be applied.</summary>
    public Gauge ProposalsPending { get; } = registry.Gauge("etcd_server_proposals_pending", "The current number of pending proposals to commit.");

    /// <summary>Proposals that ended without a result.</summary>
    public Counter ProposalsFailed { get; } = registry.Counter("etcd_server_proposals_failed_total", "The total number of failed proposals seen.");

    /// <summary>The rounds of linearizable reads that failed because the member stopped or its disk stalled.</summary>
    public Counter ReadIndexesFailed { get; } = registry.Counter("etcd_server_read_indexes_failed_total", "The total number of failed read indexes seen.");

    /// <summary>Linearizable reads that waited too long.</summary>
    public Counter SlowReadIndexes { get; } = registry.Counter(
        "etcd_server_slow_read_indexes_total", "The total number of pending read indexes not in sync with leader's or timed out read index requests.");

    /// <summary>The heartbeats that this member sent late while it was the leader.</summary>
    public Counter HeartbeatSendFailures { get; } = registry.Counter(
        "etcd_server_heartbeat_send_failures_total", "The total number of leader heartbeat send failures (likely overloaded from slow disk).");

    internal Counter LeaderSuspicions { get; } = registry.Counter(
        "netcd_leader_suspicions_total",
        "Number of times this member suspected its leader before the election timeout had passed.");

    internal Gauge RelayedLinks { get; } = registry.Gauge(
        "netcd_peer_relayed_links",
        "Number of members that this member reaches only through another member because the direct link is broken.");

    internal Gauge WalStall { get; } = registry.Gauge(
        "netcd_disk_wal_stall_seconds",
        "How long entries have been waiting for the WAL without any sync finishing.");

    internal Gauge DatabaseStall { get; } = registry.Gauge(
        "netcd_disk_backend_stall_seconds",
        "How long the current database commit has been running (0 if there is none).");

    /// <summary>Records a change of leader or role.</summary>
    internal void OnView(RaftView before, RaftView after)
    {
        if (after.Leader != RaftId.None && before.Leader != after.Leader)
        {
            _leaderChanges.Add();
        }

        _hasLeader.Set(after.Leader == RaftId.None ? 0 : 1);
        _isLeader.Set(after.IsLeader ? 1 : 0);
    }
}
