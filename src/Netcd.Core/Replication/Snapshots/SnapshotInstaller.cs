using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.V2;
using Netcd.Core.State.Watch;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Storage.Snapshots;
using Netcd.Telemetry.Failpoints;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Replication.Snapshots;

/// <summary>
/// Replaces everything that was applied by a received snapshot, while clients are served: readers keep the old state
/// until the new one is published, watchers continue from the new history. Apply loop only.
/// </summary>
internal sealed class SnapshotInstaller(BackendStore backend, SnapshotDirectory files, MetricRegistry metrics, ILog log)
{
    private readonly Gauge _inProgress = metrics.Gauge("etcd_server_snapshot_apply_in_progress_total", "1 if the server is applying the incoming snapshot. 0 if none.");

    /// <summary>The tree that comes with the raft message.</summary>
    public required V2Store V2 { get; init; }

    /// <summary>Members, read from the new tree.</summary>
    public required ClusterMembership Membership { get; init; }

    /// <summary>Leases, read before the keys that belong to them.</summary>
    public required Lessor Lessor { get; init; }

    /// <summary>Keys.</summary>
    public required MvccStore Store { get; init; }

    /// <summary>Alarms.</summary>
    public required AlarmStore Alarms { get; init; }

    /// <summary>Watchers of the keys.</summary>
    public required WatchHub Watches { get; init; }

    /// <summary>Connections to the members that the snapshot names.</summary>
    public required IPeerTransport Peers { get; init; }

    /// <summary>Users and roles.</summary>
    public required AuthStore Auth { get; init; }

    /// <summary>Counts from the snapshot to the member's next own one.</summary>
    public required SnapshotTaker Snapshots { get; init; }

    /// <summary>Installs a snapshot whose files are durable.</summary>
    /// <exception cref="IOException">The disk failed, or the database is missing or damaged: the member has to stop.</exception>
    /// <exception cref="InvariantViolationException">It takes the keys back to an earlier revision: the member has to stop.</exception>
    /// <exception cref="InvalidDataException">Part of the state cannot be read: the member has to stop.</exception>
    public void Install(Snapshot snapshot)
    {
        SnapshotMetadata metadata = snapshot.Metadata;
        _inProgress.Set(1);
        log.Info("applying snapshot", [("incoming-leader-snapshot-index", metadata.Index), ("incoming-leader-snapshot-term", metadata.Term)]);
        Failpoint.Reach("applyBeforeOpenSnapshot");
        backend.ReplaceWith(files.DatabasePath(metadata.Index));
        Failpoint.Reach("applyAfterOpenSnapshot");
        SetPosition(metadata);
        Restore("lease store", () => Lessor.Restore(backend));
        long revision = Store.CurrentRevision;
        Restore("mvcc store", Store.Reload);
        Invariant.That(
            Store.CurrentRevision >= revision,
            "the leader's snapshot ends before a revision that this member has already served, so the other members "
            + "were restarted from older copies of their data. This member is stopping. After a restart, it will have "
            + "the same data as they do");
        Restore("alarm store", () => Alarms.Restore(backend));
        Restore("auth store", () => Auth.Restore(backend));
        // Members of 3.8 send no v2 tree.
        bool hasTree = !snapshot.Data.IsEmpty;
        Restore("v2 store", () => V2.Recover(hasTree ? snapshot.Data.Span : new V2Store().Save()));
        Restore("cluster configuration", () =>
        {
            if (hasTree)
            {
                Membership.RestoreFromStore(backend);
                Membership.InheritVersion(backend);
            }
            else
            {
                Membership.RestoreFromBackend(backend);
            }
        });
        ConnectPeers();
        Watches.OnRestored();
        DiskWait.HandOver();
        files.ReleaseDatabases(metadata.Index);
        Snapshots.OnInstalled(metadata.Term, metadata.Index);
        _inProgress.Set(0);
        log.Info("applied snapshot", [("incoming-leader-snapshot-index", metadata.Index), ("incoming-leader-snapshot-term", metadata.Term)]);
    }

    /// <summary>Says before and after what takes long with much data.</summary>
    private void Restore(string what, Action restore)
    {
        log.Info("restoring " + what);
        DiskWait.HandOver();
        restore();
        log.Info("restored " + what);
    }

    /// <summary>A sender may store the position only together with keys; what follows in the log is behind the snapshot in any case.</summary>
    private void SetPosition(SnapshotMetadata metadata)
    {
        if (backend.ConsistentIndex < metadata.Index)
        {
            using BackendEntry local = backend.BeginLocal();
            backend.SetAppliedPosition(metadata.Index, metadata.Term);
            local.Complete();
        }
    }

    private void ConnectPeers()
    {
        log.Info("removing old peers from network");
        Peers.RemoveAllPeers();
        log.Info("removed old peers from network");
        foreach (Member member in Membership.View.Members)
        {
            if (member.Id != Membership.LocalId)
            {
                log.Info("adding peers from new cluster configuration", [("remote-peer-id", MemberIds.ToText(member.Id))]);
                Peers.AddPeer(member.Id, member.PeerUrls);
            }
        }

        log.Info("added peers from new cluster configuration");
    }
}
