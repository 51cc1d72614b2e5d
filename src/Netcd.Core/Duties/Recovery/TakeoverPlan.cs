using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.State.Membership;
using Netcd.Raft;

namespace Netcd.Core.Duties.Recovery;

/// <summary>What a takeover means according to one member's log.</summary>
/// <remarks>
/// A membership change that is not known to be committed may still have taken effect at other members. The plan
/// therefore considers the configuration before and after each such change.
/// </remarks>
internal sealed class TakeoverPlan
{
    private readonly LogConfiguration[] _configurations;

    /// <summary>Makes the plan.</summary>
    /// <param name="view">The membership after the committed entries.</param>
    /// <param name="changes">The conf changes after those entries.</param>
    /// <param name="lost">The IDs that the operator has named.</param>
    public TakeoverPlan(MembershipView view, Entry[] changes, IReadOnlySet<ulong> lost)
    {
        var applied = new ConfState { Voters = [.. view.Voters()], Learners = [.. view.Learners()] };
        _configurations =
            [.. Enumerable.Range(0, changes.Length + 1).Select(n => new LogConfiguration(applied, changes[..n]))];
        Member[] members = [.. view.Members.Concat(changes.SelectMany(Added)).DistinctBy(static member => member.Id)];
        Lost = [.. members.Where(member => lost.Contains(member.Id))];
        Survivors = [.. members.Except(Lost)];
        Unknown = [.. lost.Where(id => !view.IsRemoved(id) && !members.Any(member => member.Id == id))];
    }

    /// <summary>The members to remove.</summary>
    public ImmutableArray<Member> Lost { get; }

    /// <summary>The other members, all of which must take part.</summary>
    public ImmutableArray<Member> Survivors { get; }

    /// <summary>The IDs that are mistyped, or that belong to members added after the end of this log.</summary>
    public ImmutableArray<ulong> Unknown { get; }

    /// <summary>Whether every quorum includes a survivor, so that the best log has every acknowledged write.</summary>
    public bool IsComplete => !_configurations.Any(c => IsQuorum(Lost, c));

    /// <summary>Returns whether some members are a quorum, and so need no takeover.</summary>
    public bool IsQuorum(ImmutableArray<Member> members) => _configurations.All(c => IsQuorum(members, c));

    /// <summary>Returns whether the rest of the log removes a member.</summary>
    public bool Removes(ulong id) => _configurations[^1].HasLeft(id);

    private static bool IsQuorum(ImmutableArray<Member> members, LogConfiguration configuration) =>
        members.Count(member => configuration.Voters.Contains(member.Id))
        >= ReconfigurationGuard.Quorum(configuration.Voters.Count);

    private static IEnumerable<Member> Added(Entry entry) =>
        RaftCodec.TryDecodeConfChange(entry.Data, out ConfChange change)
        && MembershipChange.Parse((int)change.Type, change.NodeId, change.Context.Span) is
        { Kind: MembershipChangeKind.Add or MembershipChangeKind.AddLearner } addition
            ? [addition.Member]
            : [];
}
