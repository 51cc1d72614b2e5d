using Netcd.Protocol.Errors;

namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>
/// Says whether a member is fit to serve, by combining its status with its conditions. Admission, the health checks,
/// the state that the member reports to its leader and the initial corruption check all read it. Thread-safe.
/// </summary>
internal sealed class MemberFitness(ulong memberId, MemberState state, IMemberConditions conditions)
{
    /// <summary>The row of the current status.</summary>
    public StatusRules Rules => state.Rules;

    /// <summary>The findings that accompany the status.</summary>
    public IMemberConditions Conditions => conditions;

    /// <summary>What the member does for its clients at present.</summary>
    public ClientService Service => ClientService.Of(Rules, conditions.IsHeldUpByDisk);

    /// <summary>The state of the database. A member that votes but must not lead reports it as divergent.</summary>
    public DatabaseState Database =>
        !state.HasDatabase ? DatabaseState.Missing
        : conditions.IsDamaged ? DatabaseState.Damaged
        : conditions.IsDivergent(memberId) || Rules is { Votes: true, Leads: false } ? DatabaseState.Divergent
        : DatabaseState.Intact;

    /// <summary>Whether the member should seek leadership when it is preferred.</summary>
    public bool IsFitToLead => conditions.DiskStall is null && Database == DatabaseState.Intact;

    /// <summary>A sentence that says that the member's data is damaged or lost, or null if neither is known.</summary>
    public string? Damage =>
        Rules.Problem ?? (conditions.IsDamaged ? "the database is damaged; see the member's log" : null);

    /// <summary>A sentence that says that other members disagree with the member's keys, or null.</summary>
    public string? Divergence =>
        Rules.KeepsOwnData ? MemberRefusals.Divergent
        : conditions.IsDivergent(memberId) ? "this member has different keys than other members; run `etcdctl doctor`"
        : null;
}
