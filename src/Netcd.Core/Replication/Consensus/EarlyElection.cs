using System.Collections.Immutable;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Replaces a suspected leader without waiting for the election timeout. Raft loop only.
/// </summary>
/// <remarks>
/// A follower that suspects its leader forgets it, which lets it grant votes, and asks for pre-votes. Members that
/// still hear the leader ignore the request, so nothing changes unless a majority suspects it. This class starts at
/// most one real election. If that one fails, or none starts in time, Raft's own timers take over as in etcd.
/// <para>
/// Invariants: an early campaign always begins with a pre-vote, so one member's suspicion never raises the term. A
/// member campaigns early only if it will use the longer lease extension, and until the election timeout has passed it
/// hears no candidate that has not promised the same.
/// </para>
/// <para>
/// Operators give a distant member a longer election timeout to keep it from leading. Such a member defers its
/// campaign, so that it leads only if the members with a shorter timeout cannot.
/// </para>
/// </remarks>
internal sealed class EarlyElection(RawNode node, RaftLoopOptions options, RaftMetrics metrics, ILog log)
{
    private static readonly TimeSpan Stagger = TimeSpan.FromMilliseconds(10);

    private (Message Request, TimeSpan At)? _ignoredPreVote;
    private ulong? _suspicionTerm;
    private TimeSpan _leaseEnd;
    private TimeSpan _campaignAt;
    private TimeSpan _retryDelay;
    private TimeSpan _yieldsUntil;
    private TimeSpan _defersUntil;
    private TimeSpan? _rivalTimeout;
    private bool _hasOneRival;

    /// <summary>Decides when the leader is suspected.</summary>
    public LeaderFailureDetector Detector { get; } = new(options);

    /// <summary>Notes the shortest election timeout of the other followers, which the leader reports.</summary>
    public void OnHeartbeat(in Message heartbeat) => _rivalTimeout = MessageHints.RivalTimeoutOf(heartbeat);

    /// <summary>Returns whether Raft may see a vote request or a pre-vote response.</summary>
    public bool Admits(in Message message, TimeSpan now)
    {
        if (message.Type == MessageType.MsgPreVoteResp)
        {
            return _suspicionTerm is null || now >= _yieldsUntil;
        }

        bool hasLeader = node.BasicStatus.SoftState.Lead != RaftId.None;
        if (!MessageHints.IsMarked(message))
        {
            // This candidate would extend leases by too little for an early election, so it gets the response that
            // etcd would give. A request with a context belongs to a leadership transfer.
            return hasLeader || now >= _leaseEnd || !message.Context.IsEmpty;
        }

        if (message.Type == MessageType.MsgPreVote && hasLeader)
        {
            // The sender may have noticed the failure a moment before this member will.
            _ignoredPreVote = (message, now);
        }
        else if (message.Type == MessageType.MsgPreVote && _suspicionTerm is not null)
        {
            Compete(message, now);
        }

        return true;
    }

    /// <summary>Suspects the leader or campaigns if it is time.</summary>
    /// <param name="membership">Knows the voters.</param>
    /// <param name="mayLead">Whether this member is fit to campaign. It grants votes either way.</param>
    /// <param name="now">The time of this turn.</param>
    /// <returns>When to call again at the latest, or null if only a message can change anything.</returns>
    public TimeSpan? Turn(ClusterMembership membership, bool mayLead, TimeSpan now)
    {
        BasicStatus status = node.BasicStatus;
        if (status.SoftState.Lead != RaftId.None)
        {
            (_suspicionTerm, _leaseEnd) = (null, TimeSpan.Zero);
            Detector.Watch(status.SoftState.Lead, status.HardState.Term, now);
            TimeSpan? deadline = status.SoftState.Role == RaftRole.Leader ? null : Detector.Deadline(now);
            if (deadline is null || now < deadline)
            {
                return deadline;
            }

            Suspect(membership.View.Voters(), status.HardState.Term, now);
        }

        // The last attempts come after the election timeout, when members that run etcd start to grant votes.
        if (_suspicionTerm != status.HardState.Term || now > _leaseEnd + (2 * options.TickInterval))
        {
            _suspicionTerm = null;
            return null;
        }

        if (now < _defersUntil)
        {
            return _defersUntil;
        }

        if (now >= _campaignAt)
        {
            _campaignAt = now + _retryDelay;
            _retryDelay = 2 * _retryDelay < options.TickInterval ? 2 * _retryDelay : options.TickInterval;
            if (mayLead)
            {
                Invariant.That(options.FastFailover, "an early election began without the longer lease extension");
                node.Campaign();
                Invariant.That(node.Term == _suspicionTerm, "an early election raised the term without a pre-vote");
            }
        }

        return _campaignAt;
    }

    private void Suspect(ImmutableArray<ulong> voters, ulong term, TimeSpan now)
    {
        ulong[] others = [.. voters.Where(id => id != Detector.Leader).Order()];
        int rank = Array.IndexOf(others, options.MemberId);
        if (rank < 0 || others.Length <= voters.Length / 2)
        {
            return;
        }

        Invariant.That(node.BasicStatus.SoftState.Role == RaftRole.Follower, "a member suspected its own leadership");
        metrics.LeaderSuspicions.Add();
        log.Warn(
            "suspecting that the leader has failed; asking the other members for pre-votes",
            [
                ("leader-id", MemberIds.ToText(Detector.Leader)),
                ("reason", Detector.WasRefused ? "connection refused" : "no heartbeat"),
                ("silent-for", now - Detector.HeardAt),
            ]);
        Detector.OnSuspected();
        node.ForgetLeader();
        (_suspicionTerm, _leaseEnd) = (term, Detector.HeardAt + options.ElectionTimeout);
        (_defersUntil, _hasOneRival) = (now + Deferral(), others.Length == 2);
        (_campaignAt, _retryDelay, _yieldsUntil) = (_defersUntil + (rank * Stagger), 2 * Stagger, TimeSpan.Zero);
        if (_ignoredPreVote is var (request, at) && now - at < options.TickInterval)
        {
            Compete(request, now);
            node.Step(request);
        }

        _ignoredPreVote = null;
    }

    /// <summary>
    /// Returns the head start of a follower with a shorter election timeout. It is the difference that Raft's timers
    /// would make, but at most that follower's timeout, which is ample for an election.
    /// </summary>
    private TimeSpan Deferral() => _rivalTimeout is { } rival && rival < options.ElectionTimeout
        ? TimeSpan.FromTicks(Math.Min(rival.Ticks, (options.ElectionTimeout - rival).Ticks))
        : TimeSpan.Zero;

    /// <summary>
    /// Prevents a split vote. Raft grants pre-votes to every candidate, so two members could both start the real
    /// election. The one with the shorter log, or else the one that began later or has the higher ID, stands back.
    /// </summary>
    private void Compete(in Message request, TimeSpan now)
    {
        int order = (request.LogTerm, request.Index).CompareTo(node.LastEntry);
        bool isCampaigning = node.BasicStatus.SoftState.Role == RaftRole.PreCandidate;
        if (order > 0 || (order == 0 && (!isCampaigning || request.From < options.MemberId)))
        {
            _campaignAt = _yieldsUntil = now + (2 * options.TickInterval);
        }
        else if (now >= _yieldsUntil)
        {
            // The sender cannot get this member's vote. If there is no third candidate, waiting would not help.
            _campaignAt = now;
            _defersUntil = _hasOneRival ? now : _defersUntil;
        }
    }
}
