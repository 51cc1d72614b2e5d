using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Recovery;

/// <summary>What the other members said when one survivor asked them all for their member lists.</summary>
internal sealed class TakeoverRound
{
    private readonly TakeoverPlan _plan;
    private readonly ulong _self;
    private readonly (Member Member, PeerMembers? List)[] _survivors;
    private readonly (Member Member, PeerMembers? List)[] _lost;

    private TakeoverRound(TakeoverPlan plan, ulong self, (Member Member, PeerMembers? List)[] responses) =>
        (_plan, _self, _lost, _survivors) = (plan, self, responses[..plan.Lost.Length], responses[plan.Lost.Length..]);

    /// <summary>The members that were named as lost, but are running.</summary>
    public Member[] Returned => [.. _lost.Where(IsRunning).Select(static peer => peer.Member)];

    /// <summary>Whether a member is starting at a lost member's URL, and cannot say yet who it is.</summary>
    public bool IsAnyReturning => _lost.Any(static peer => peer.List?.Standing == PeerStanding.Replaying);

    /// <summary>The other survivors that are running.</summary>
    public Member[] Responding => [.. _survivors.Where(IsRunning).Select(static peer => peer.Member)];

    /// <summary>The other survivors that do not agree to the plan yet.</summary>
    public Member[] Missing => [.. _survivors.Where(peer => !Agrees(peer.List)).Select(static peer => peer.Member)];

    /// <summary>The named IDs that neither this member nor any responding survivor knows.</summary>
    public ulong[] Unknown => [.. _plan.Unknown.Where(id => !_survivors.Any(peer => Lists(peer.List, id)))];

    /// <summary>Whether a running survivor lists none of the lost members.</summary>
    public bool AreLostGone => _survivors.Any(peer => IsRunning(peer) && LacksLost(peer.List));

    /// <summary>Whether a survivor has applied the removal that the winner has committed.</summary>
    public bool IsDecided => _survivors.Any(peer => IsRunning(peer) && LacksLost(peer.List) && IsFenced(peer.List));

    /// <summary>Whether another survivor has recorded its fence for this plan.</summary>
    public bool IsAnyFenced => _survivors.Any(peer => Agrees(peer.List) && IsFenced(peer.List));

    /// <summary>Whether all other survivors have recorded their fences.</summary>
    public bool AreAllFenced => _survivors.All(peer => IsFenced(peer.List));

    /// <summary>Whether every other survivor confirms that it has not won and is not about to.</summary>
    public bool HasNoWinner => _survivors.All(peer => IsRunning(peer) && !_plan.Lost.Any(lost =>
        peer.List!.Takeover is { } report && report.Lost.Contains(lost.Id)
        && (report.IsFenced || !Lists(peer.List, lost.Id))));

    /// <summary>Asks the lost members and the other survivors.</summary>
    public static async Task<TakeoverRound> AskAsync(
        MemberEnvironment environment, TakeoverPlan plan, CancellationToken stopping)
    {
        (ulong self, ulong cluster) = (environment.Files.MemberId, environment.Files.ClusterId);
        ImmutableArray<Member> asked = [.. plan.Lost, .. plan.Survivors.Where(member => member.Id != self)];
        PeerMembers?[] lists = await new PeerSurvey(environment.Calls, NullLog.Instance)
            .MembersAsync(asked, environment.Options.ElectionTimeout, stopping);
        stopping.ThrowIfCancellationRequested();
        return new(plan, self, [.. asked.Zip(lists.Select(list => list?.ClusterId == cluster ? list : null))]);
    }

    /// <summary>Returns whether all other survivors agree to the plan, and none has a better log.</summary>
    public bool Elects(TakeoverReport own) => _survivors.All(peer =>
        Agrees(peer.List) && (own.Rank, _self).CompareTo((peer.List!.Takeover!.Rank, peer.Member.Id)) > 0);

    // After a takeover, a new member runs at the URL of a lost one, and no longer lists that one.
    private static bool IsRunning((Member Member, PeerMembers? List) peer) =>
        FirstStartRule.IsRunning(peer.List) && Lists(peer.List, peer.Member.Id);

    private static bool Lists(PeerMembers? list, ulong id) => list?.Members.Any(member => member.Id == id) == true;

    private bool LacksLost(PeerMembers? list) => !_plan.Lost.Any(member => Lists(list, member.Id));

    private bool NamesLost(TakeoverReport report) => _plan.Lost.All(member => report.Lost.Contains(member.Id));

    private bool IsFenced(PeerMembers? list) => list?.Takeover is { IsFenced: true } report && NamesLost(report);

    private bool Agrees(PeerMembers? list) =>
        list?.Takeover is { } report && NamesLost(report) && report.Survivors.Contains(_self)
        && !_plan.Survivors.Any(member => report.Lost.Contains(member.Id));
}
