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
internal sealed class MemberFiles(
    MemberOptions options, IWorld world, MetricRegistry metrics, ILog log, BackendHooks hooks)
{
    public SnapshotDirectory Snapshots { get; } =
        new(world.Disk, options.SnapshotPath, world.Clock, log, new SnapshotMetrics(metrics));

    public WalOptions WalOptions { get; } = new()
    {
        Clock = world.Clock,
        UnsafeNoSync = options.UnsafeNoFsync,
        SegmentBytes = options.WalSegmentBytes,
        Metrics = new WalMetrics(metrics),
    };

    /// <summary>Where the key index is saved.</summary>
    public static string KeyIndexPath(MemberOptions options) => options.DataDirectory + "/member/key-index";

    /// <summary>Where the page checksums of the database are cached.</summary>
    public static string ChecksumPath(MemberOptions options) => ChecksumPath(options.DataDirectory);

    /// <inheritdoc cref="ChecksumPath(MemberOptions)"/>
    public static string ChecksumPath(string dataDirectory) => ChecksumPathIn(dataDirectory + "/member");

    /// <inheritdoc cref="ChecksumPath(MemberOptions)"/>
    public static string ChecksumPathIn(string memberDirectory) => memberDirectory + "/page-checksums";

    /// <summary>Where the page checksums of a received database are kept until it is installed.</summary>
    public static string ReceivedChecksumPath(MemberOptions options) => ChecksumPath(options) + ".received";

    /// <summary>Opens the inspected WAL for appending, and removes what unfinished writes have left.</summary>
    public WriteAheadLog OpenWal(InspectedLog stored)
    {
        WriteAheadLog wal = WriteAheadLog.Open(world.Disk, options.WalPath, stored.Wal, WalOptions, log);
        Prepare();
        Snapshots.TidyUp(stored.Search);
        return wal;
    }

    /// <summary>Opens an empty temporary database, for a member whose own is damaged. Call it after Prepare.</summary>
    public BackendStore OpenPlaceholder()
    {
        var bolt = new BoltOptions { NoSync = true, GrowthStep = 0 };
        var settings = new BackendOptions { Path = options.SnapshotPath + "/tmp-repair", Bolt = bolt };
        return BackendStore.Open(world, settings, metrics, log, hooks);
    }

    /// <summary>Makes the directories, and removes what unfinished writes left in them.</summary>
    public void Prepare()
    {
        world.Disk.CreateDurableDirectory(options.DataDirectory);
        world.Disk.CreateDurableDirectory(options.SnapshotPath);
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
        new(identity.NodeId, identity.ClusterId, release, v2, log) { MaxLearners = options.MaxLearners };

    /// <summary>Opens the database, or makes it.</summary>
    public BackendStore OpenBackend()
    {
        long started = world.Clock.GetTimestamp();
        var settings = new BackendOptions
        {
            Path = options.DatabasePath,
            ChecksumPath = ChecksumPath(options),
            ReceivedChecksumPath = ReceivedChecksumPath(options),
            BatchInterval = options.BackendBatchInterval,
            CommitsSettingsAtOnce = options.CommitsSettingsAtOnce,
            BeforeReplacing = (current, received) =>
                new DivergentCopies(world.Disk, options.DataDirectory).SaveIfContradicted(current, received, log),
            BatchLimit = options.BackendBatchLimit,
            Bolt = new BoltOptions
            {
                NoSync = options.UnsafeNoFsync,
                Clock = world.Clock,

                // Read-ahead only evicts useful pages once the file does not fit beside the heap.
                LargeSize = Math.Min(new BoltOptions().LargeSize, world.AvailableMemory / 2),
            },
        };
        settings = settings with { BacklogBytes = world.BytesOf(MemoryPlan.DatabaseBacklog, settings.BacklogBytes) };
        if (world.Buggify(BuggifyPoint.SmallBackendBuffer))
        {
            settings = settings with { BacklogBytes = 256 };
        }

        if (world.Buggify(BuggifyPoint.SmallSlices))
        {
            settings = settings with { SliceBytes = 128 };
        }

        BackendStore backend = BackendStore.Open(world, settings, metrics, log, hooks);
        log.Info("opened backend db", [("path", settings.Path), ("took", world.Clock.GetElapsedTime(started))]);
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
