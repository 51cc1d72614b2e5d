using Netcd.Core.Api;
using Netcd.Core.Bootstrap;
using Netcd.Core.Duties;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Watch;
using Netcd.Primitives;

namespace Netcd.Core.Host;

/// <summary>Creates a member's leases, keys, watches and snapshots from its settings.</summary>
internal sealed class StoreFactory(MemberEnvironment environment)
{
    private BootstrappedMember Files => environment.Files;

    public Lessor NewLessor()
    {
        MemberOptions options = environment.Options;
        var limits = new LessorOptions
        {
            MinTtlSeconds = LessorOptions.MinTtlFor(options.ElectionTimeout),
            Checkpoints = options.LeaseCheckpoint,
        };
        limits = limits with { ExpiresInBulk = options.FairScheduling };
        if (environment.World.Buggify(BuggifyPoint.SmallLeaseIntervals))
        {
            limits = limits with { CheckpointInterval = TimeSpan.FromSeconds(1), RevokeRate = 10 };
        }

        var lessor = new Lessor(environment.World.ExpiryClock, limits, environment.Metrics, environment.Log);
        lessor.Restore(Files.Backend);
        return lessor;
    }

    public MvccStore NewStore(CheckpointLoad keyIndex, Lessor lessor)
    {
        MemberOptions options = environment.Options;
        var settings = new MvccOptions
        {
            CompactionBatchLimit = options.CompactionBatchLimit,
            CompactionPause = options.CompactionSleepInterval,
            CheckpointPath = environment.State.HasDatabase ? MemberFiles.KeyIndexPath(options) : null,
            EarlyLoad = keyIndex,
            CountsRangesTwice = !Files.Membership.Release.IsSince(EtcdRelease.V36.Line),
        };
        if (environment.World.Buggify(BuggifyPoint.SmallCheckpointInterval))
        {
            settings = settings with { CheckpointChanges = 5, CheckpointPause = TimeSpan.FromMilliseconds(500) };
        }

        return MvccStore.Open(environment.World, Files.Backend, settings, lessor, environment.Metrics, environment.Log);
    }

    public SnapshotTaker NewSnapshotTaker(WalLoop wal, MemoryLogTrimmer memoryLog)
    {
        MemberOptions options = environment.Options;
        var limits = new SnapshotTakerOptions(
            options.SnapshotCount > 0 ? options.SnapshotCount : Files.Membership.Release.SnapshotCount,
            environment.World.BytesOf(MemoryPlan.RecentEntries, options.SnapshotBytes));
        return new SnapshotTaker(
            Files.Backend, Files.V2, wal, Files.Snapshots, memoryLog, (Files.SnapshotTerm, Files.SnapshotIndex), limits,
            environment.Log, environment.State, environment.Tasks);
    }

    public WatchHub NewWatchHub(MvccStore store, HeaderSource header, Action<Exception> onFault)
    {
        MemberOptions options = environment.Options;
        var bounds = new WatchOptions
        {
            ProgressInterval = options.WatchProgressInterval,
            FragmentBytes = options.MaxRequestBytes + (512 << 10),
            CancelsOnDamage = () => !Files.Membership.HasOtherVoters,
        };

        // A stream is not read until a whole batch of entries has been applied, which is often more than 128.
        bounds = bounds with { MaxQueuedResponses = 1024 };
        if (environment.World.Buggify(BuggifyPoint.SmallWatchBounds))
        {
            bounds = bounds with
            {
                MaxQueuedResponses = 2,
                MaxQueuedAnswers = 1,
                MaxRevisionsPerScan = 2,
                MaxBytesPerScan = 100,
                MaxRecentChanges = 2,
            };
        }

        return new WatchHub(environment.World, store, header, bounds, environment.Metrics, environment.Log, onFault);
    }
}
