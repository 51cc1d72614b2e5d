using System.Collections.Immutable;
using Netcd.Primitives;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Decides whether the leader may confirm a lease renewal without asking the other members. <see cref="IsOpen"/> is
/// thread-safe, and the other members are for the Raft loop only.
/// </summary>
/// <remarks>
/// Invariant: the window ends less than an election timeout after this member sent a heartbeat to which a quorum
/// responded in its term. A successor needs the vote of one of those members, so it is elected after that heartbeat was
/// sent, and it then extends every lease by at least its election timeout. No lease can therefore end earlier than a
/// renewal within the window has promised. The time at which a response arrives proves nothing, because the response
/// may have been under way for any length of time.
/// </remarks>
internal sealed class RenewalWindow(RaftLoopOptions options, TurnClock clock)
{
    /// <summary>
    /// The election timeout of a voter that has not reported its own, because it runs etcd or is down. It is etcd's
    /// default, and every netcd leader of several voters extends leases by at least this much.
    /// </summary>
    public static readonly TimeSpan AssumedTimeout = TimeSpan.FromSeconds(1);

    // The rest of the election timeout allows for clocks that run at different rates.
    private const double UsableShare = 0.9;

    private TimeSpan? _stampedAt;
    private long _endTicks;
    private volatile bool _isOnlyVoter;

    /// <summary>Whether no successor could end a lease that is renewed now before its TTL.</summary>
    public bool IsOpen => _isOnlyVoter || clock.Elapsed.Ticks < Volatile.Read(ref _endTicks);

    /// <summary>Adds the current time to a heartbeat, unless the heartbeats of a recent turn have carried it.</summary>
    public Message Stamp(in Message heartbeat)
    {
        // Reads cause thousands of heartbeats per second, and each stamp is an allocation.
        if (_stampedAt is null || clock.Now - _stampedAt >= options.TickInterval / 2)
        {
            _stampedAt = clock.Now;
        }

        return _stampedAt == clock.Now ? MessageHints.WithSendTime(heartbeat, clock.Now) : heartbeat;
    }

    /// <summary>Takes in a change of role or configuration. It must be called before messages leave.</summary>
    public void OnRaftChanged(RawNode node) => _isOnlyVoter = node.LeadsAsOnlyVoter;

    /// <summary>Moves the end of the window after a follower has responded to a stamped heartbeat.</summary>
    public void Update(ImmutableArray<ulong> voters, FollowerReports followers)
    {
        Span<long> confirmed = stackalloc long[voters.Length];
        TimeSpan timeout = options.ElectionTimeout;
        for (int i = 0; i < voters.Length; i++)
        {
            FollowerReport report = followers.Of(voters[i]);
            bool isSelf = voters[i] == options.MemberId;
            confirmed[i] = (isSelf ? clock.Now : report.ConfirmedAt)?.Ticks ?? long.MinValue;
            TimeSpan other = isSelf ? timeout : report.ElectionTimeout ?? AssumedTimeout;
            timeout = other < timeout ? other : timeout;
        }

        confirmed.Sort();
        long sent = confirmed.IsEmpty ? long.MinValue : confirmed[(voters.Length - 1) / 2];
        Invariant.That(sent <= clock.Now.Ticks, "a quorum confirmed a heartbeat that has not been sent yet");
        Volatile.Write(ref _endTicks, sent + (timeout * UsableShare).Ticks);
    }
}
