using Netcd.Core.Duties;
using Netcd.Core.Duties.Integrity;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.Lifecycle;

namespace Netcd.Core.Host;

/// <summary>Reads each condition of a member from the part that owns it.</summary>
internal sealed class MemberConditions(
    MemberEnvironment environment, DivergentMembers divergent, DiskStallMonitor disk, LeaderSearch search)
    : IMemberConditions
{
    public bool IsDamaged => environment.Files.Backend.Damage.IsFound;

    public string? DiskStall => disk.Cause;

    public bool IsHeldUpByDisk => disk.IsRefusing;

    public bool IsCutOff => search.HasFailed;

    public TimeSpan WithoutLeader => search.WithoutLeader;

    public bool IsLearner => environment.Files.Membership.IsLocalLearner;

    public bool KnowsDispute => divergent.IsUndecided;

    public bool IsDivergent(ulong member) => divergent.Contains(member)
        && !(member == environment.Files.MemberId && environment.Options.OnlyReportsDivergence);
}
