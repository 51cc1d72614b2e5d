using System.Collections.Immutable;
using Netcd.Core.Api;
using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Versions;

/// <summary>
/// Keeps the cluster version right while this member leads: every 4 s, and when its term begins, it asks all members for their versions;
/// while a downgrade runs it checks whether all members have followed.
/// </summary>
internal sealed class VersionMonitor(
    MemberEnvironment environment, RaftLoop raft, MemberAnnouncer announcer, MaintenanceApi downgrades,
    TimeSpan timeLimit)
{
    private const string TaskName = "cluster version monitor";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);

    private readonly ClusterMembership _membership = environment.Files.Membership;
    private readonly PeerSurvey _survey = new(environment.Calls, environment.Log);
    private readonly ILog _log = environment.Log;
    private bool _isHeldByV2;
    private ulong _appliedTerm;
    private EtcdVersion? _lastLowest;

    /// <summary>Returns whether the cluster has v2 keys that its operator has not chosen to ignore.</summary>
    public required Func<bool> KeepsV2Keys { get; init; }

    public void Start()
    {
        environment.Tasks.Every(TaskName, Interval, environment.Clock, CheckAsync);
        if (environment.Options.DowngradeCheckInterval is { Ticks: > 0 } interval)
        {
            environment.Tasks.Every("downgrade monitor", interval, environment.Clock, EndDowngradeAsync);
        }
    }

    /// <summary>
    /// Looks now, because this member leads and has applied all earlier terms. Until then, it may not know the
    /// cluster's version. Thread-safe.
    /// </summary>
    public void OnTermApplied(ulong term)
    {
        Volatile.Write(ref _appliedTerm, term);
        environment.Tasks.RunAlone(TaskName, CheckAsync);
    }

    private async Task CheckAsync(CancellationToken stopping)
    {
        if (!raft.View.IsLeader)
        {
            return;
        }

        PeerVersions?[] versions = await AskAllAsync(stopping);
        ulong term = Volatile.Read(ref _appliedTerm);
        if (raft.View is { IsLeader: true } view && view.Term == term && Choose(versions) is { } version)
        {
            await announcer.ProposeClusterVersionAsync(version, term);
        }
    }

    private EtcdVersion? Choose(PeerVersions?[] versions)
    {
        MembershipView view = _membership.View;
        EtcdVersion? lowest = ClusterVersionRules.Lowest(versions.Select(static v => v?.Server));
        if (view.ClusterVersion is { } restored && !_membership.IsVersionLogged)
        {
            // An absent member was restored from the same snapshot.
            return ClusterVersionRules.Lowest(versions.Select(v => v?.Server ?? restored.ToString()));
        }

        // An earlier choice of the first version may still be uncommitted, and the minimum must not follow it.
        _lastLowest = lowest ?? _lastLowest;
        lowest = view.ClusterVersion is null ? _lastLowest : lowest;

        // Members that joined without data could not check for v2 keys when they started.
        EtcdVersion? wanted = ClusterVersionRules.Proposal(_membership.Release, view, lowest);
        bool wasHeld = _isHeldByV2;
        _isHeldByV2 = wanted >= EtcdRelease.V36.Line && view.ClusterVersion < EtcdRelease.V36.Line && KeepsV2Keys();
        if (_isHeldByV2 && !wasHeld)
        {
            _log.Warn($"not raising the cluster version, because the cluster has v2 keys. {ReleaseChoice.V2Remedy}");
        }

        return _isHeldByV2 ? null : wanted;
    }

    private async Task EndDowngradeAsync(CancellationToken stopping)
    {
        if (!raft.View.IsLeader || _membership.View.Downgrade is not { Enabled: true } downgrade)
        {
            return;
        }

        IEnumerable<string?> versions =
            (await AskAllAsync(stopping)).Select(v => _membership.Release.HasStorageVersion ? v?.Server : v?.Cluster);
        if (ClusterVersionRules.IsDowngradeFinished(EtcdVersion.Parse(downgrade.TargetVersion), versions))
        {
            _log.Info("the cluster has been downgraded", [("cluster-version", downgrade.TargetVersion)]);
            await downgrades.EndDowngradeAsync();
        }
    }

    private async Task<PeerVersions?[]> AskAllAsync(CancellationToken stopping)
    {
        ImmutableArray<Member> others = _membership.View.Members.RemoveAll(m => m.Id == _membership.LocalId);
        PeerVersions?[] answers = await _survey.VersionsAsync(others, timeLimit, stopping);
        return [.. answers, PeerVersions.Of(_membership, null)];
    }
}
