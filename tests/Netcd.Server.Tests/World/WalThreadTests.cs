using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.World;
using Netcd.Raft;
using Netcd.Server.World;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.World;

/// <summary>Runs the WAL loop on the real scheduler, which the simulator replaces.</summary>
public sealed class WalThreadTests
{
    [Fact]
    public async Task Raft_learns_of_a_sync_before_the_next_one_for_a_snapshot_mark_ends()
    {
        var disk = new MemoryDisk();
        disk.CreateDirectory("/data");
        using var world = new RealWorld(disk);
        var options = new WalOptions { Clock = world.Clock, SegmentBytes = 1 << 20 };
        var log = WriteAheadLog.Create(disk, "/data/wal", new WalMetadata(1, 2), options, NullLog.Instance);
        var snapshots = new SnapshotDirectory(disk, "/data/snap", world.Clock, NullLog.Instance);
        var wal = new WalLoop(log, snapshots, world, static e => throw e) { Pace = null };
        var raftHasRun = new TaskCompletionSource();
        var markQueued = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        int syncs = 0;
        disk.Faults = operation =>
        {
            if (operation.Kind == DiskOperationKind.SyncData && ++syncs == 2)
            {
                raftHasRun.Task.Wait();
            }

            return default;
        };
        ILoop raft = world.CreateLoop("raft", () => raftHasRun.TrySetResult(), static e => throw e);

        // The WAL loop is parked behind this turn, so its first turn finds both the entry and the mark.
        world.CreateLoop("apply", () =>
        {
            wal.Start(new Observer(raft));
            Entry[] entries = [new() { Term = 1, Index = 1 }];
            wal.Append(new Message { Type = MessageType.MsgStorageAppend, Entries = entries, Term = 1, Commit = 1 });
            markQueued.SetResult(wal.SaveMarkAsync(new WalSnapshotMark(1, 1, new byte[] { 8, 1 })));
        }, static e => throw e).Wake();

        await Soon.Async(await Soon.Async(markQueued.Task));
        Assert.Equal((2, 1UL), (syncs, log.DurableSnapshot.Index));
        wal.Stop();
    }

    private sealed class Observer(ILoop raft) : ILogObserver
    {
        public void OnPersisted(in Message append) => raft.Wake();
    }
}
