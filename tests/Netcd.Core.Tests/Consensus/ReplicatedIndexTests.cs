using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Protocol.Rpc;
using Netcd.Raft;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Runs;
using Netcd.Simulation.World;

namespace Netcd.Core.Tests.Consensus;

public sealed class ReplicatedIndexTests
{
    [Theory]
    [InlineData(100, 90, 90)]
    [InlineData(100, 100, 100)]
    [InlineData(100, 120, 100)]
    [InlineData(100, 0, 0)]
    [InlineData(1UL << 40, (1UL << 40) - 5, (1UL << 40) - 5)]
    [InlineData(1UL << 40, 5, 0)]
    public void Heartbeat_never_overstates_the_index_and_keeps_the_database_state(ulong commit, ulong index, ulong read)
    {
        Message plain = MessageHints.WithDatabaseState(new Message { Commit = commit }, DatabaseState.Damaged);

        Message heartbeat = MessageHints.WithReplicatedIndex(plain, index);

        Assert.Equal(0UL, MessageHints.ReplicatedIndexOf(plain));
        Assert.Equal(read, MessageHints.ReplicatedIndexOf(heartbeat));
        Assert.Equal(DatabaseState.Damaged, MessageHints.DatabaseStateOf(heartbeat));
    }

    [Theory]
    [InlineData(false, 0, 10)]
    [InlineData(true, 20, 30)]
    public void Entries_stay_in_memory_only_while_a_member_lacks_them(bool isOneDown, ulong fewest, ulong most)
    {
        var time = new SimSchedule(1);
        var settings = new ClusterSettings { Members = 3, SnapshotCount = 1000, CatchUpEntries = 1000 };
        var cluster = new SimCluster(time, settings, new Trace(time, TextWriter.Null));
        cluster.StartAll();
        time.Run(cluster.AllHaveVotes, TimeSpan.FromMinutes(1));
        if (isOneDown)
        {
            cluster.Machines[2].Kill(losePower: false);
        }

        SimMachine first = cluster.Machines[0];
        var put = new PutRequest { Key = ByteString.CopyFrom(1), Value = ByteString.CopyFrom(new byte[500_000]) };
        for (int i = 0; i < 20; i++)
        {
            first.Process!.After(TimeSpan.Zero, () => _ = first.Member!.Kv.PutAsync(put.ToByteArray()));
            time.TryRun(static () => false, TimeSpan.FromMilliseconds(500));
        }

        Assert.All(
            cluster.Machines.Where(machine => machine.Member is not null).Select(each => LogOf(each.Member!.Raft)),
            log => Assert.InRange(log.LastIndex + 1 - log.FirstIndex, fewest, most));
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_log")]
    private static extern ref MemoryStorage LogOf(RaftLoop raft);
}
