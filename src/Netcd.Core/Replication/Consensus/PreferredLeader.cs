using System.Collections.Immutable;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Transfers leadership to a healthy voter that has a higher priority. Raft loop only.</summary>
/// <remarks>
/// Leadership only ever moves to a higher priority, so this mechanism alone cannot go round in circles. Two pauses keep
/// it from fighting other causes. A leader that was handed its leadership keeps it for a while. A member that loses
/// leadership soon after gaining it reports no priority for a time that doubles with each repetition.
/// <para>
/// A member also reports no priority while it cannot reach one that the leader reaches. As the leader, it would cut
/// that member off, because etcd does not take messages through a third member.
/// </para>
/// </remarks>
internal sealed class PreferredLeader(RawNode node, RaftLoopOptions options, TurnClock clock, ILog log)
{
    private static readonly TimeSpan StablePeriod = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(8);

    // When each follower that is fit to take over was first seen to be.
    private readonly Dictionary<ulong, TimeSpan> _fitSince = [];
    private (TimeSpan At, ulong Commit) _lastCheck;
    private TimeSpan? _leadsSince;
    private TimeSpan _keepsUntil;
    private TimeSpan _abstainsFor;
    private TimeSpan _abstainsUntil;
    private uint _unreachedByLeader;

    /// <summary>The members of the cluster.</summary>
    public required ClusterMembership Membership { get; init; }

    /// <summary>Knows which members this one reaches directly.</summary>
    public required PeerConnections Connections { get; init; }

    /// <summary>The members that this one does not reach, as bits in the order of their IDs.</summary>
    public uint Unreached { get; private set; }

    /// <summary>The priority that this member reports to the leader, which is 0 while it should not lead.</summary>
    public int Reported { get; private set; }

    /// <summary>Notes that the leader asks this member to take over, which it must have had a reason for.</summary>
    public void OnHandover() => _keepsUntil = clock.Now + Pause;

    /// <summary>Notes the members that the leader does not reach.</summary>
    public void OnHeartbeat(in Message heartbeat) => _unreachedByLeader = MessageHints.UnreachedOf(heartbeat);

    /// <summary>Starts a transfer if one is due.</summary>
    /// <param name="followers">What the followers have reported.</param>
    /// <param name="isHealthy">Whether this member's disk and database are fit for a leader.</param>
    public void OnTick(FollowerReports followers, bool isHealthy)
    {
        TimeSpan now = clock.Now;
        if (node.Leads(node.Term))
        {
            _leadsSince ??= now;
            if (now - _lastCheck.At >= options.ElectionTimeout / 2)
            {
                Check(followers, now);
                _lastCheck = (now, node.BasicStatus.HardState.Commit);
            }
        }
        else if (_leadsSince is { } since)
        {
            long doubled = Math.Clamp(2 * _abstainsFor.Ticks, StablePeriod.Ticks, LongestPause.Ticks);
            _abstainsFor = now - since < 2 * Pause ? TimeSpan.FromTicks(doubled) : TimeSpan.Zero;
            (_leadsSince, _abstainsUntil) = (null, now + _abstainsFor);
            _fitSince.Clear();
        }

        Unreached = FindUnreached();
        bool reachesAll = (Unreached & ~_unreachedByLeader) == 0;
        Reported = isHealthy && reachesAll && now >= _abstainsUntil ? options.LeaderPriority : 0;
    }

    private uint FindUnreached()
    {
        ImmutableArray<Member> members = Membership.View.Members;
        uint unreached = 0;
        for (int i = 0; i < members.Length; i++)
        {
            unreached |= members[i].Id == options.MemberId || Connections.IsConnected(members[i].Id) ? 0 : 1u << i;
        }

        return unreached;
    }

    private void Check(FollowerReports followers, TimeSpan now)
    {
        (ulong Id, int Priority) best = default;
        foreach (ProgressStatus peer in node.Status().Progress)
        {
            FollowerReport report = followers.Of(peer.Id);
            if (peer.IsLearner || report.Priority <= options.LeaderPriority || !KeepsUp(peer, report))
            {
                _fitSince.Remove(peer.Id);
                continue;
            }

            _fitSince.TryAdd(peer.Id, now);
            best = report.Priority > best.Priority ? (peer.Id, report.Priority) : best;
        }

        if (best.Id != RaftId.None && now - _fitSince[best.Id] >= StablePeriod && now >= _keepsUntil
            && node.BasicStatus.LeadTransferee == RaftId.None)
        {
            // A transfer blocks proposals while it lasts, so one that fails is not repeated soon.
            _keepsUntil = now + Pause;
            log.Info(
                "transferring leadership to a member with a higher priority",
                [("transferee-member-id", MemberIds.ToText(best.Id)), ("leader-priority", best.Priority)]);
            node.TransferLeader(best.Id);
        }
    }

    /// <summary>Whether a follower has responded since the last check, and has all that was committed then.</summary>
    private bool KeepsUp(in ProgressStatus peer, in FollowerReport report) =>
        report.ConfirmedAt >= _lastCheck.At && peer.Match >= _lastCheck.Commit
        && report.AppliedIndex >= _lastCheck.Commit;
}
