using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Duties.Versions;

/// <summary>
/// Proposes the rules of netcd 0.4 when a member of that release appears, and their end when the last one is gone.
/// Every member does this, because the leader may run another program. Thread-safe.
/// </summary>
internal sealed class RuleMonitor(
    MemberEnvironment environment, RuleSwitch rules, PeerReleases peers, PeerConnections connections, RaftLoop raft,
    Proposer proposer)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Makes a member that joins members of netcd 0.4 apply their log as they did.</summary>
    public static async Task PrepareJoinAsync(MemberEnvironment environment)
    {
        BootstrappedMember files = environment.Files;
        if (files.CommitIndex > 0 || !environment.State.HasDatabase)
        {
            return;
        }

        TimeSpan timeout = PeerSurvey.TimeoutFor(environment.Options.ElectionTimeout);
        PeerResult<bool>[] responses = await Task.WhenAll(OthersOf(files).Select(
            member => PeerSurvey.AskAsync(member, url => environment.Calls.IsLegacyNetcdAsync(url, timeout))));
        if (responses.Any(static response => response.Value))
        {
            using BackendEntry local = files.Backend.BeginLocal();
            LegacyRulesRecord.Write(files.Backend, exists: true);
            local.Complete();
        }
    }

    /// <summary>Begins to check as soon as a member or the rules of netcd 0.4 appear.</summary>
    public void Start()
    {
        rules.Changed += RunIfLegacy;
        peers.LegacyConnected += Run;
        RunIfLegacy();
    }

    private static IEnumerable<Member> OthersOf(BootstrappedMember files) =>
        files.Membership.View.Members.Where(member => member.Id != files.MemberId);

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
        Member[] others = [.. OthersOf(environment.Files)];
        IEnumerable<Member> Running(PeerProgram program) => others.Where(m => peers.ProgramOf(m.Id) == program);
        if (!rules.IsLegacy)
        {
            // A member that is cut off from this one may have been upgraded since.
            bool isNeeded = Running(PeerProgram.LegacyNetcd).Any(member => connections.IsConnected(member.Id));
            return isNeeded ? RuleChange.ToLegacy : RuleChange.None;
        }

        return Running(PeerProgram.LegacyNetcd).Any() || Running(PeerProgram.Unknown).Any(FirstStartRule.HasPublished)
            ? RuleChange.None
            : Running(PeerProgram.Etcd).Any() ? RuleChange.ToClusterVersion
            : RuleChange.ToClusterVersionWithoutEtcd;
    }
}
