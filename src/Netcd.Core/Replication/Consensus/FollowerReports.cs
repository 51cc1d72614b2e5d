using Netcd.Core.State.Membership;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Keeps what the followers report in their heartbeat responses to this member. Raft loop only.</summary>
internal sealed class FollowerReports(ClusterMembership membership, RenewalWindow renewals, TurnClock clock)
{
    private readonly Dictionary<ulong, FollowerReport> _reports = [];

    /// <summary>Returns what a follower has reported.</summary>
    public FollowerReport Of(ulong member) => _reports.GetValueOrDefault(member);

    /// <summary>Returns the shortest election timeout of the voting followers other than the given one.</summary>
    public TimeSpan? RivalTimeoutOf(ulong member)
    {
        TimeSpan? shortest = null;
        foreach ((ulong id, FollowerReport report) in _reports)
        {
            if (id != member && (shortest is null || report.ElectionTimeout < shortest)
                && membership.View.Find(id) is { IsLearner: false })
            {
                shortest = report.ElectionTimeout;
            }
        }

        return shortest;
    }

    /// <summary>Takes a heartbeat response of the term in which this member leads.</summary>
    /// <returns>The response as Raft expects it, without the time at which the heartbeat was sent.</returns>
    public Message Take(in Message response)
    {
        Message plain = MessageHints.WithoutSendTime(response, out TimeSpan? sentAt);
        if (membership.View.Find(response.From) is null)
        {
            return plain;
        }

        FollowerReport known = Of(response.From);
        bool isNewer = sentAt <= clock.Now && !(sentAt <= known.ConfirmedAt);
        _reports[response.From] = new FollowerReport(
            MessageHints.AppliedIndexOf(response) is not 0 and var applied ? applied : known.AppliedIndex,
            MessageHints.ElectionTimeoutOf(response),
            isNewer ? sentAt : known.ConfirmedAt,
            MessageHints.PriorityOf(response));
        if (isNewer)
        {
            renewals.Update(membership.View.Voters(), this);
        }

        return plain;
    }

    /// <summary>Forgets the reports, because the leader has changed.</summary>
    public void Clear() => _reports.Clear();
}
