using Netcd.Core.Membership;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Primitives;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Bootstrap;

/// <summary>Where the files of a member are, and how each is opened.</summary>
internal sealed class MemberFiles
{
    private readonly MemberOptions _options;
    private readonly IWorld _world;
    private readonly MetricRegistry _metrics;
    private readonly ILog _log;
    private readonly BackendHooks _hooks;

    /// <summary>Touches nothing.</summary>
    public MemberFiles(MemberOptions options, IWorld world, MetricRegistry metrics, ILog log, BackendHooks hooks)
    {
        _options = options;
        _world = world;
        _metrics = metrics;
        _log = log;
        _hooks = hooks;
        WalPath = options.WalPath;
        SnapshotPath = options.SnapshotPath;
        Snapshots = new SnapshotDirectory(world.Disk, SnapshotPath, world.Clock, log, new SnapshotMetrics(metrics));
        WalOptions = new WalOptions
        {
            Clock = world.Clock,
            UnsafeNoSync = options.UnsafeNoFsync,
            SegmentBytes = options.WalSegmentBytes,
            Metrics = new WalMetrics(metrics),
        };
    }

    /// <summary>The data directory.</summary>
    public string DataDirectory => _options.DataDirectory;

    /// <summary>The directory of the write-ahead log.</summary>
    public string WalPath { get; }

    /// <summary>The directory of snapshots and database.</summary>
    public string SnapshotPath { get; }

    /// <summary>The database.</summary>
    public string DatabasePath => SnapshotPath + "/db";

    /// <summary>The snapshots.</summary>
    public SnapshotDirectory Snapshots { get; }

    /// <summary>Settings of the log.</summary>
    public WalOptions WalOptions { get; }

    /// <summary>Where the key index is saved.</summary>
    public static string KeyIndexPath(MemberOptions options) => options.DataDirectory + "/member/key-index";

    /// <summary>Where the page checksums of the database are cached.</summary>
    public static string ChecksumPath(MemberOptions options) => ChecksumPath(options.DataDirectory);

    /// <inheritdoc cref="ChecksumPath(MemberOptions)"/>
    public static string ChecksumPath(string dataDirectory) => dataDirectory + "/member/page-checksums";

    /// <summary>Where the page checksums of a received database are kept until it is installed.</summary>
    public static string ReceivedChecksumPath(MemberOptions options) => ChecksumPath(options) + ".received";

    /// <inheritdoc cref="Markers(IDisk, string, string?)"/>
    public Markers ReadMarkers() => new(_world.Disk, DataDirectory, WalPath);

    /// <summary>Opens the inspected WAL for appending, and removes what unfinished writes have left.</summary>
    public WriteAheadLog OpenWal(InspectedLog log)
    {
        WriteAheadLog wal = WriteAheadLog.Open(_world.Disk, WalPath, log.Wal, WalOptions, _log);
        Prepare();
        Snapshots.TidyUp(log.Search);
        return wal;
    }

    /// <summary>Opens an empty temporary database, for a member whose own is damaged. Call it after Prepare.</summary>
    public BackendStore OpenPlaceholder()
    {
        var bolt = new BoltOptions { NoSync = true, GrowthStep = 0 };
        var options = new BackendOptions { Path = SnapshotPath + "/tmp-repair", Bolt = bolt };
        return BackendStore.Open(_world, options, _metrics, _log, _hooks);
    }

    /// <summary>Makes the directories, and removes what unfinished writes left in them.</summary>
    public void Prepare()
    {
        _world.Disk.CreateDurableDirectory(_options.DataDirectory);
        _world.Disk.CreateDurableDirectory(SnapshotPath);
        Snapshots.RemoveTemporary();
    }

    /// <summary>An empty v2 store.</summary>
    public static V2Store NewV2Store(MemberOptions options)
    {
        var store = new V2Store();
        if (options.V2Events is { } events)
        {
            store.KeepEvents(events);
        }

        return store;
    }

    /// <summary>The membership on top of a v2 store.</summary>
    public ClusterMembership NewMembership(WalMetadata identity, EtcdRelease release, V2Store v2) =>
        new(identity.NodeId, identity.ClusterId, release, v2, _log) { MaxLearners = _options.MaxLearners };

    /// <summary>Opens the database, or makes it.</summary>
    public BackendStore OpenBackend()
    {
        long started = _world.Clock.GetTimestamp();
        var options = new BackendOptions
        {
            Path = DatabasePath,
            ChecksumPath = ChecksumPath(_options),
            ReceivedChecksumPath = ReceivedChecksumPath(_options),
            BatchInterval = _options.BackendBatchInterval,
            CommitsSettingsAtOnce = _options.CommitsSettingsAtOnce,
            BeforeReplacing = (current, received) =>
                new DivergentCopies(_world.Disk, DataDirectory).SaveIfContradicted(current, received, _log),
            BatchLimit = _options.BackendBatchLimit,
            Bolt = new BoltOptions
            {
                NoSync = _options.UnsafeNoFsync,
                Clock = _world.Clock,

                // Read-ahead only evicts useful pages once the file does not fit beside the heap.
                LargeSize = Math.Min(new BoltOptions().LargeSize, _world.AvailableMemory / 2),
            },
        };
        options = options with { BacklogBytes = _world.BytesOf(MemoryPlan.DatabaseBacklog, options.BacklogBytes) };
        if (_world.Buggify(BuggifyPoint.SmallBackendBuffer))
        {
            options = options with { BacklogBytes = 256 };
        }

        if (_world.Buggify(BuggifyPoint.SmallSlices))
        {
            options = options with { SliceBytes = 128 };
        }

        BackendStore backend = BackendStore.Open(_world, options, _metrics, _log, _hooks);
        _log.Info("opened backend db", [("path", options.Path), ("took", _world.Clock.GetElapsedTime(started))]);
        try
        {
            AddAuthRevision(backend);
        }
        catch (InvalidDatabaseException)
        {
            backend.Discard();
            throw;
        }

        return backend;
    }

    /// <summary>A new database starts with auth revision 1, as in etcd.</summary>
    private static void AddAuthRevision(BackendStore backend)
    {
        if (backend.Get(BucketId.Auth, "authRevision"u8) is null)
        {
            using BackendEntry local = backend.BeginLocal();
            backend.Put(BucketId.Auth, "authRevision"u8, [0, 0, 0, 0, 0, 0, 0, 1]);
            local.Complete();
        }
    }
}
