using System.Text;
using Netcd.Core.Membership;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.Versions;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Snapshots;

/// <summary>
/// The release that the database is for. It follows the cluster version from 3.6 on; below, the database does not name one. Who downgrades a cluster
/// waits until all members are there. Kept by the apply loop; <see cref="Current"/> is thread-safe.
/// </summary>
internal sealed class StorageVersion
{
    private static readonly EtcdVersion FirstThatIsNamed = EtcdVersion.Cluster(3, 6);
    private static readonly EtcdVersion Unnamed = EtcdVersion.Cluster(3, 5);

    private readonly BackendStore _backend;
    private readonly ClusterMembership _membership;
    private readonly ILog _log;
    private readonly Lock _gate = new();
    private EtcdVersion? _written;
    private MembershipView? _seen;
    private string? _named;
    private int _writes;

    /// <summary>Reads what the database says.</summary>
    public StorageVersion(BackendStore backend, ClusterMembership membership, ILog log)
    {
        _backend = backend;
        _membership = membership;
        _log = log;
        Restore();
    }

    /// <summary>The owner of the background tasks.</summary>
    public required MemberTasks Tasks { get; init; }

    /// <summary>The release; null for a new database and one of 3.4.</summary>
    public EtcdVersion? Current => Volatile.Read(ref _named) is { } text ? EtcdVersion.Parse(text) : _backend.Term > 0 ? Unnamed : null;

    /// <summary>The database was replaced.</summary>
    internal void Restore()
    {
        _written = _backend.Get(BucketId.Meta, BucketNames.StorageVersion) is { Length: > 0 } stored ? EtcdVersion.Parse(Encoding.UTF8.GetString(stored)) : null;
        _seen = null;
        lock (_gate)
        {
            _writes++;
            _named = _written?.ToString();
        }
    }

    /// <summary>Whether the cluster has changed since the last <see cref="Follow"/>.</summary>
    internal bool IsStale => _membership.View != _seen;

    /// <summary>Takes the cluster version over, if it changed.</summary>
    /// <param name="canLower">Whether the log holds nothing any more that an older release could not replay.</param>
    internal void Follow(bool canLower)
    {
        MembershipView view = _membership.View;
        if (view.ClusterVersion is not { } cluster || cluster <= EtcdVersion.MinCluster)
        {
            _seen = view;
            return;
        }

        EtcdVersion? wanted = cluster >= FirstThatIsNamed ? cluster.ToCluster() : null;
        if (wanted == _written)
        {
            _seen = view;
        }
        else if (canLower || wanted > (_written ?? Unnamed))
        {
            _seen = view;
            Write(wanted, view.Downgrade);
        }
    }

    private void Write(EtcdVersion? version, DowngradeInfo downgrade)
    {
        _written = version;
        using (BackendEntry local = _backend.BeginLocal())
        {
            if (version is { } named)
            {
                _backend.Put(BucketId.Meta, BucketNames.StorageVersion, Encoding.UTF8.GetBytes(named.ToString()));
            }
            else
            {
                _backend.Delete(BucketId.Meta, BucketNames.StorageVersion);
            }

            local.Complete();
        }

        lock (_gate)
        {
            _writes++;
        }

        Tasks.RunVital("storage version", _ => TellAsync(version, downgrade, _writes));
    }

    /// <summary>An operator replaces the server as soon as it says that it is ready, so that has to be on disk.</summary>
    private async Task TellAsync(EtcdVersion? version, DowngradeInfo downgrade, int write)
    {
        await _backend.ForceCommitAsync();
        lock (_gate)
        {
            if (_writes != write)
            {
                return; // Another release was written meanwhile, which is told by itself.
            }

            _named = version?.ToString();
        }

        _log.Info("updated storage version", [("new-storage-version", (version ?? Unnamed).ToString())]);
        if (downgrade.Enabled && _membership.Release.HasStorageVersion)
        {
            _log.Info("The server is ready to downgrade", [("target-version", downgrade.TargetVersion), ("server-version", _membership.Release.ToString())]);
        }
    }
}
