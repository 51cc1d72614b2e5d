using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Shows the leader, role, term and commit index to other threads. <see cref="Publish"/> is for the Raft loop only, and
/// the other members are thread-safe.
/// </summary>
/// <remarks>
/// Invariants: the term and the commit index never decrease, the applied index is at most the commit index, and a term
/// has at most one leader.
/// </remarks>
internal sealed class RaftViewPublisher(
    RawNode node, RaftLoopOptions options, TimeProvider clock, RaftMetrics metrics, ILog log)
{
    private RaftView _view = new(0, 0, RaftRole.Follower, 0);
    private ulong _commitIndex;

    // The timestamp at which the last leader was lost, or long.MinValue if there has never been one.
    private long _leaderLostAt = long.MinValue;

    /// <summary>Raised on the Raft loop whenever the leader, role or term has changed.</summary>
    public event Action<RaftView>? Changed;

    /// <summary>The state as of the last call to <see cref="Publish"/>.</summary>
    public RaftView View => Volatile.Read(ref _view);

    /// <summary>The commit index as of the last call to <see cref="Publish"/>.</summary>
    public ulong CommitIndex => Volatile.Read(ref _commitIndex);

    /// <summary>Whether the leader was lost less than an election timeout ago and has no successor yet.</summary>
    public bool IsBetweenLeaders =>
        View.Leader == RaftId.None
        && Volatile.Read(ref _leaderLostAt) is not long.MinValue and var lostAt
        && clock.GetElapsedTime(lostAt) < options.ElectionTimeout;

    /// <summary>Publishes Raft's current state.</summary>
    /// <returns>Whether the leader has changed.</returns>
    public bool Publish()
    {
        BasicStatus status = node.BasicStatus;
        (ulong term, _, ulong commit) = status.HardState;
        ulong leader = status.SoftState.Lead;
        RaftView seen = _view;
        Invariant.That(term >= seen.Term, "the Raft term has decreased");
        Invariant.That(commit >= _commitIndex, "the commit index has decreased");
        Invariant.That(status.Applied <= commit, "an entry was applied before it was committed");
        Volatile.Write(ref _commitIndex, commit);
        metrics.Committed.Set(commit);
        bool leaderChanged = seen.Leader != leader;
        if (!leaderChanged && seen.Role == status.SoftState.Role && seen.Term == term)
        {
            return false;
        }

        Invariant.That(
            !leaderChanged || term > seen.Term || seen.Leader == RaftId.None || leader == RaftId.None,
            "two members are the leader of one term");
        long since = leaderChanged && leader != RaftId.None ? clock.GetTimestamp() : seen.LeaderSince;
        var view = new RaftView(term, leader, status.SoftState.Role, since);
        if (leaderChanged && leader == RaftId.None)
        {
            Volatile.Write(ref _leaderLostAt, clock.GetTimestamp());
        }

        Volatile.Write(ref _view, view);
        metrics.OnView(seen, view);
        if (leaderChanged)
        {
            LogLeaderChange(seen.Leader, view);
        }

        Changed?.Invoke(view);
        return leaderChanged;
    }

    /// <summary>Publishes that this member neither leads nor follows, whatever Raft last knew.</summary>
    public void PublishNoLeader()
    {
        if (_view is { Leader: not RaftId.None } seen)
        {
            var view = new RaftView(seen.Term, RaftId.None, RaftRole.Follower, seen.LeaderSince);
            Volatile.Write(ref _view, view);
            metrics.OnView(seen, view);
            Changed?.Invoke(view);
        }
    }

    /// <summary>Uses etcd's wording, which operators and tests search for.</summary>
    private void LogLeaderChange(ulong previous, RaftView view)
    {
        string change = previous == RaftId.None ? $"elected leader {MemberIds.ToText(view.Leader)}"
            : view.Leader == RaftId.None ? $"lost leader {MemberIds.ToText(previous)}"
            : $"changed leader from {MemberIds.ToText(previous)} to {MemberIds.ToText(view.Leader)}";
        log.Info($"raft.node: {MemberIds.ToText(options.MemberId)} {change} at term {view.Term}", [("logger", "raft")]);
    }
}
