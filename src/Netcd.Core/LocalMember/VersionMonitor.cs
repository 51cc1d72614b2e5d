using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Core.Membership;
using Netcd.Core.Peers;
using Netcd.Core.Requests;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.LocalMember;

/// <summary>
/// Keeps the cluster version right while this member leads: every 4 s, and when its term begins, it asks all members for their versions;
/// while a downgrade runs it checks whether all members have followed.
/// </summary>
internal sealed class VersionMonitor : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);

    private readonly RaftLoop _raft;
    private readonly ClusterMembership _membership;
    private readonly MemberAnnouncer _announcer;
    private readonly DowngradeRequests _downgrades;
    private readonly PeerSurvey _survey;
    private readonly TimeSpan _timeLimit;
    private readonly ILog _log;
    private readonly ITimer _versionTimer;
    private readonly ITimer? _downgradeTimer;
    private readonly CancellationTokenSource _stop = new();
    private int _isSettling;
    private int _isEnding;
    private bool _isHeldByV2;

    public VersionMonitor(MemberOptions options, RaftLoop raft, ClusterMembership membership, MemberAnnouncer announcer, DowngradeRequests downgrades, IPeerCalls calls, TimeSpan timeLimit, TimeProvider clock, ILog log)
    {
        _raft = raft;
        _membership = membership;
        _announcer = announcer;
        _downgrades = downgrades;
        _survey = new PeerSurvey(calls, log);
        _timeLimit = timeLimit;
        _log = log;
        _versionTimer = clock.CreateTimer(static state => ((VersionMonitor)state!).Look(), this, Interval, Interval);
        _downgradeTimer = options.DowngradeCheckInterval > TimeSpan.Zero
            ? clock.CreateTimer(static state => _ = ((VersionMonitor)state!).EndDowngradeAsync(), this, options.DowngradeCheckInterval, options.DowngradeCheckInterval)
            : null;
    }

    /// <summary>Returns whether the cluster has v2 keys that its operator has not chosen to ignore.</summary>
    public required Func<bool> KeepsV2Keys { get; init; }

    /// <summary>Looks now, if this member leads. Thread-safe.</summary>
    public void Look()
    {
        if (_raft.View.IsLeader && Interlocked.Exchange(ref _isSettling, 1) == 0)
        {
            _ = SettleAsync();
        }
    }

    public void Dispose()
    {
        _versionTimer.Dispose();
        _downgradeTimer?.Dispose();
        _stop.Cancel();
    }

    private async Task SettleAsync()
    {
        try
        {
            if (Choose(await AskAllAsync()) is { } version && _raft.View.IsLeader)
            {
                await _announcer.ProposeClusterVersionAsync(version);
            }
        }
        catch (OperationCanceledException)
        {
            _log.Debug("member version check canceled because the member is stopping");
        }
        catch (Exception e)
        {
            BackgroundTasks.Report(e, _log, "cluster version monitor");
        }
        finally
        {
            Volatile.Write(ref _isSettling, 0);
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

    private async Task EndDowngradeAsync()
    {
        if (!_raft.View.IsLeader || _membership.View.Downgrade is not { Enabled: true } downgrade || Interlocked.Exchange(ref _isEnding, 1) != 0)
        {
            return;
        }

        try
        {
            PeerVersions?[] versions = await AskAllAsync();
            if (ClusterVersionRules.IsDowngradeFinished(EtcdVersion.Parse(downgrade.TargetVersion), versions.Select(v => _membership.Release.HasStorageVersion ? v?.Server : v?.Cluster)))
            {
                _log.Info("the cluster has been downgraded", [("cluster-version", downgrade.TargetVersion)]);
                await _downgrades.CancelAsync();
            }
        }
        catch (OperationCanceledException)
        {
            _log.Debug("downgrade check canceled because the member is stopping");
        }
        catch (Exception e)
        {
            BackgroundTasks.Report(e, _log, "downgrade monitor");
        }
        finally
        {
            Volatile.Write(ref _isEnding, 0);
        }
    }

    private async Task<PeerVersions?[]> AskAllAsync()
    {
        ImmutableArray<Member> others = _membership.View.Members.RemoveAll(m => m.Id == _membership.LocalId);
        PeerVersions?[] answers = await _survey.VersionsAsync(others, _timeLimit, _stop.Token);
        return [.. answers, PeerVersions.Of(_membership, null)];
    }
}
