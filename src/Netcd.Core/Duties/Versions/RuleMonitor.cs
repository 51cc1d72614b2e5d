using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Duties.Versions;

/// <summary>
/// Proposes the end of the rules of netcd 0.4, which a member follows after it has opened data of that release. Every
/// member does this, because the leader may run etcd. Thread-safe.
/// </summary>
internal sealed class RuleMonitor(
    MemberEnvironment environment, RuleSwitch rules, PeerReleases peers, RaftLoop raft, Proposer proposer)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Begins to check as soon as the rules of netcd 0.4 are in force.</summary>
    public void Start()
    {
        rules.Changed += RunIfLegacy;
        RunIfLegacy();
    }

    private void RunIfLegacy()
    {
        if (rules.IsLegacy)
        {
            Run();
        }
    }

    private void Run() => environment.Tasks.RunAlone("apply rules monitor", async stopping =>
    {
        while (true)
        {
            await environment.Clock.DelayAsync(Interval, stopping);

            // The read barrier makes sure that the list of members is the current one.
            if (Wanted() != RuleChange.None && await raft.Reads.WaitAsync() == EtcdError.None
                && Wanted() is not RuleChange.None and var change)
            {
                await proposer.ProposeAsync(InternalRequestKind.LeaseCheckpoint, RuleSwitch.Encode(change));
            }
        }
    });

    private RuleChange Wanted()
    {
        BootstrappedMember files = environment.Files;
        IEnumerable<Member> Running(PeerProgram program) => files.Membership.View.Members
            .Where(member => member.Id != files.MemberId && peers.ProgramOf(member.Id) == program);

        return !rules.IsLegacy || Running(PeerProgram.Unknown).Any(FirstStartRule.HasPublished) ? RuleChange.None
            : Running(PeerProgram.Etcd).Any() ? RuleChange.ToClusterVersion
            : RuleChange.ToClusterVersionWithoutEtcd;
    }
}
