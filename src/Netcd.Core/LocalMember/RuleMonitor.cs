using Netcd.Core.Apply;
using Netcd.Core.Backend;
using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Core.Membership;
using Netcd.Core.Peers;
using Netcd.Core.Proposals;
using Netcd.Core.World;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.LocalMember;

/// <summary>
/// Proposes the rules of netcd 0.4 when a member of that release appears, and their end when the last one is gone.
/// Every member does this, because the leader may run another program. Thread-safe.
/// </summary>
internal sealed class RuleMonitor : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly MemberEnvironment _environment;
    private readonly RuleSwitch _rules;
    private readonly PeerReleases _peers;
    private readonly PeerConnections _connections;
    private readonly RaftLoop _raft;
    private readonly Proposer _proposer;
    private readonly CancellationTokenSource _stop = new();
    private int _isStarted;

    public RuleMonitor(
        MemberEnvironment environment, RuleSwitch rules, PeerReleases peers, PeerConnections connections, RaftLoop raft,
        Proposer proposer)
    {
        (_environment, _rules, _peers) = (environment, rules, peers);
        (_connections, _raft, _proposer) = (connections, raft, proposer);
        rules.Changed += StartIfLegacy;
        peers.LegacyConnected += Start;
        StartIfLegacy();
    }

    /// <summary>Makes a member that joins members of netcd 0.4 apply their log as they did.</summary>
    public static async Task PrepareJoinAsync(MemberEnvironment environment)
    {
        BootstrappedMember files = environment.Files;
        if (files.CommitIndex > 0 || files.IsRepairing)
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

    /// <inheritdoc/>
    public void Dispose() => _stop.Cancel();

    private static IEnumerable<Member> OthersOf(BootstrappedMember files) =>
        files.Membership.View.Members.Where(member => member.Id != files.MemberId);

    private void StartIfLegacy()
    {
        if (_rules.IsLegacy)
        {
            Start();
        }
    }

    private void Start()
    {
        if (Interlocked.Exchange(ref _isStarted, 1) == 0)
        {
            _ = RunAsync();
        }
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                await _environment.Clock.DelayAsync(Interval, _stop.Token);

                // The read barrier makes sure that the list of members is the current one.
                if (Wanted() != RuleChange.None && await _raft.Reads.WaitAsync() == EtcdError.None
                    && Wanted() is not RuleChange.None and var change)
                {
                    await _proposer.ProposeAsync(InternalRequestKind.LeaseCheckpoint, RuleSwitch.Encode(change));
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The member is stopping.
        }
        catch (Exception e)
        {
            BackgroundTasks.Report(e, _environment.Log, "apply rules monitor");
        }
    }

    private RuleChange Wanted()
    {
        Member[] others = [.. OthersOf(_environment.Files)];
        IEnumerable<Member> Running(PeerProgram program) => others.Where(m => _peers.ProgramOf(m.Id) == program);
        if (!_rules.IsLegacy)
        {
            // A member that is cut off from this one may have been upgraded since.
            bool isNeeded = Running(PeerProgram.LegacyNetcd).Any(member => _connections.IsConnected(member.Id));
            return isNeeded ? RuleChange.ToLegacy : RuleChange.None;
        }

        return Running(PeerProgram.LegacyNetcd).Any() || Running(PeerProgram.Unknown).Any(FirstStartRule.HasPublished)
            ? RuleChange.None
            : Running(PeerProgram.Etcd).Any() ? RuleChange.ToClusterVersion
            : RuleChange.ToClusterVersionWithoutEtcd;
    }
}
