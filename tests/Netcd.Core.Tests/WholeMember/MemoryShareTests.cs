using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Runs;
using Netcd.Simulation.World;

namespace Netcd.Core.Tests.WholeMember;

public sealed class MemoryShareTests
{
    [Theory]
    [InlineData(80_000, true)]
    [InlineData(long.MaxValue, false)]
    public void Catch_up_entries_are_dropped_when_they_exceed_their_share_of_the_memory(long memory, bool isCut)
    {
        var time = new SimSchedule(1);
        using var trace = new StringWriter();
        var settings = new ClusterSettings { Members = 3, SnapshotCount = 10, CatchUpEntries = 100 };
        var cluster = new SimCluster(time, settings, new Trace(time, trace));
        cluster.StartAll();
        time.Run(cluster.AllHaveVotes, TimeSpan.FromMinutes(1));

        // Entries are kept only for a member that lacks them.
        cluster.Machines[2].Kill(losePower: false);
        SimMachine machine = cluster.Machines[0];
        machine.Process!.AvailableMemory = memory;
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFrom(new byte[5000]) };
        for (int i = 0; i < 15; i++)
        {
            machine.Process.After(TimeSpan.Zero, () => _ = machine.Member!.Kv.PutAsync(put.ToByteArray()));
            time.TryRun(static () => false, TimeSpan.FromMilliseconds(200));
        }

        Assert.Equal(isCut, trace.ToString().Contains("compacted Raft logs"));
        Assert.Equal(isCut, machine.Process.ReleasedBytes >= 5000);
    }
}
