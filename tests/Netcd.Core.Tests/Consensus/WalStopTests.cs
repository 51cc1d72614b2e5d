using Netcd.Core.Replication.Consensus;
using Netcd.Raft;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Consensus;

public sealed class WalStopTests : ILogObserver
{
    [Fact]
    public void Database_commit_that_waits_while_the_wal_is_closed_may_continue()
    {
        var disk = new MemoryDisk();
        var world = new StepWorld { Disk = disk };
        var wal = WriteAheadLog.Create(disk, "wal", new(1, 2), new() { Clock = world.Clock }, NullLog.Instance);
        var snapshots = new SnapshotDirectory(disk, "snap", world.Clock, NullLog.Instance);
        var loop = new WalLoop(wal, snapshots, world, static e => throw e) { Pace = null };
        loop.Start(this);
        world.Settle();
        Entry[] entries = [new() { Term = 1, Index = 1, Data = new byte[8] }];
        loop.Append(new Message { Type = MessageType.MsgStorageAppend, Entries = entries, Term = 1, Vote = 1 });
        loop.OnAppliedEarly(1);

        Exception? failure = null;
        var committer = new Thread(() => failure = Record.Exception(loop.EnsureAppliedIsDurable));
        disk.Faults = _ =>
        {
            if (committer.ThreadState.HasFlag(ThreadState.Unstarted))
            {
                committer.Start();
                SpinWait.SpinUntil(() => !committer.IsAlive || committer.ThreadState == ThreadState.WaitSleepJoin);
            }

            return DiskFault.None;
        };
        loop.Stop();
        committer.Join();

        Assert.Null(failure);
    }

    void ILogObserver.OnPersisted(in Message append)
    {
    }
}
