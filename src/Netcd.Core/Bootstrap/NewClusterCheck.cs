using System.Collections.Immutable;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>The guards of a member that is about to bootstrap a cluster. Each returns its refusal or null.</summary>
internal sealed class NewClusterCheck(
    MemberOptions options, FormedCluster cluster, IPeerCalls calls, TimeProvider clock, ILog log,
    CancellationToken cancellation)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly ClusterFormation _peers = new(options, calls, clock, log);
    private readonly ImmutableArray<Member> _others = cluster.Members.RemoveAll(member => member.Id == cluster.SelfId);

    /// <summary>The member's backup location, or null if it has none.</summary>
    public required IEarlierBackups? Backups { get; init; }

    /// <summary>Whether the other initial members count as running, because a dry run cannot ask them.</summary>
    public bool AssumesPeers { get; init; }

    /// <summary>Whether the member may start only because its cluster runs.</summary>
    public bool IsLate { get; private set; }

    // Members that a discovery service has brought together are all new.
    private Task<PeerMembers?> Running => field ??= _peers.AskAsync(
        options.Discovery is null ? ClusterFormation.OtherUrls(_others, cluster.SelfId) : [], Timeout, cancellation);

    public async Task<string?> AlreadyBootstrappedAsync() =>
        await Running is { } running
        && await _peers.HasStartedBeforeAsync(running, _others, cluster.SelfId, Timeout, cancellation)
            ? RecoveryAdvice.AlreadyBootstrapped(cluster.SelfId)
            : null;

    public async Task<string?> AwaitedAsJoinerAsync() =>
        await Running is { } running && running.Members.FirstOrDefault(member => member.Id != cluster.SelfId
            && !member.IsStarted && (member.IsLearner || running.ClusterId == cluster.ClusterId)
            && options.PeerUrlComparer.AreSame(member.PeerUrls, cluster.Members.Except(_others).Single().PeerUrls))
            is { } added
            ? $"a running cluster is waiting for member {MemberIds.ToText(added.Id)} at this address, but this "
                + "member is set to bootstrap a new cluster. Start it with --initial-cluster-state=existing"
            : null;

    public async Task<string?> EarlierBackupAsync()
    {
        // A restored, grown or moved cluster has another ID than its flags give, so any keys count.
        if (Backups is null || await Backups.FindAsync(cancellation) is not ([_, ..] recorders, long revision))
        {
            return null;
        }

        // The others may have formed the cluster only just now, so they are asked after the listing.
        PeerMembers?[] responses = await new PeerSurvey(calls, log)
            .MembersAsync(_others, PeerSurvey.TimeoutFor(options.ElectionTimeout), cancellation);
        IsLate = !recorders.Contains(cluster.SelfId) && responses.Any(other =>
            AssumesPeers || (other is { Standing: not PeerStanding.Empty } && other.ClusterId == cluster.ClusterId));

        // A member that its running cluster has removed needs a replacement and not a restore, as it is told later.
        var rule = new FirstStartRule(cluster.ClusterId, cluster.SelfId, cluster.Members);
        if (IsLate || responses.Any(rule.ProvesRemoval))
        {
            return null;
        }

        // Members that already run have recorded later revisions than the one to which they were restored.
        string remedy = responses.Any(FirstStartRule.IsRunning)
            ? ". Other members are running. If they were just restored, repeat their restore here, with the same "
              + $"--revision. Otherwise run `{RecoveryAdvice.ReplaceCommand(options.Name, options.PeerUrls)}` there"
            : (_others.IsEmpty ? "" : ", and start any members that still have their data first")
              + $". If all data is lost, run `etcdutl restore {options.BackupArguments} "
              + (_others.IsEmpty ? "" : $"--revision={revision} ") + $"{RecoveryAdvice.RestoreFlags(options)}`"
              + (_others.IsEmpty ? "" : ", and restore the other members to the same revision");
        return $"refusing to bootstrap an empty cluster: {options.DataDirectory} has no data, but the backup location "
            + $"has keys. Check that the volume is mounted{remedy}. For a new cluster, set another --backup-to";
    }
}
