using Netcd.Core.Bootstrap;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Files are deleted or replaced under a running member.</summary>
public sealed class LostDirectoryTests
{
    private const string Database = "/data/member/snap/db";

    [Theory]
    [InlineData("/data/member")]
    [InlineData("/data/member/wal")]
    [InlineData("/data/member/snap")]
    public void Member_stops_acknowledging_and_its_snapshot_has_every_acknowledged_write(string directory)
    {
        // The next Raft snapshot or WAL segment fails before the periodic check runs.
        var cluster = new TestCluster(3, 1, static o => o with { SnapshotCount = 5, WalSegmentBytes = 2000 }).Start();
        TestMember member = cluster.Members[0];

        member.Disk.DeleteDirectory(directory);
        int written = 0;
        while (cluster.Do(() => member.PutAsync("k", "v")) == EtcdError.None)
        {
            Assert.InRange(++written, 0, 100);
            cluster.RunFor(TimeSpan.FromMilliseconds(20));
        }

        cluster.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(EtcdError.Stopped.Message(), cluster.Do(() => member.GetAsync("k")));
        using var image =
            (BackendImage)cluster.Do(async () => await member.Member!.Maintenance.OpenSnapshotAsync(default)).Response!;
        Assert.Equal(member.Member!.AppliedIndex.Value, image.ConsistentIndex);
        Assert.True(member.Log.Has("snapshot save"));
    }

    [Fact]
    public void Member_asks_for_a_restart_when_its_own_files_are_back_but_not_for_a_copy()
    {
        TestCluster cluster = new TestCluster(3, 1).Start();
        TestMember member = cluster.Members[0];
        cluster.Do(() => member.PutAsync("k", "v"));
        member.Disk.Rename(Database, Database + ".moved");
        cluster.RunFor(TimeSpan.FromSeconds(3));
        member.Disk.WriteFile(Database, member.Disk.ReadFile(Database + ".moved"));
        cluster.RunFor(TimeSpan.FromSeconds(3));
        Assert.False(member.Member!.Faulted.IsCompleted);

        member.Disk.Rename(Database + ".moved", Database);
        cluster.Schedule.Run(() => member.Member.Faulted.IsCompleted, TimeSpan.FromSeconds(3));
        Assert.True(member.Member.Faulted is { IsCompleted: true, Result: MemberRestartException });
        member.Stop();
        member.Start();
        cluster.Run(() => member.IsAnnounced);
        Assert.Equal("v", cluster.Do(() => member.GetAsync("k")));
    }

    [Fact]
    public void Leader_with_a_swapped_database_leaves_the_quorum_and_the_new_file_alone()
    {
        TestCluster cluster = new TestCluster(3, 3).Start();
        TestMember victim = cluster.Leader!;
        victim.Disk.Delete(Database);
        victim.Disk.WriteFile(Database, "restored"u8);

        cluster.RunFor(TimeSpan.FromSeconds(5));
        TestMember leader = cluster.Leader!;
        Assert.NotSame(victim, leader);
        Assert.Equal(EtcdError.None, cluster.Do(() => leader.PutAsync("k", "v")));
        Assert.False(leader.Member!.Connections.IsConnected(victim.Id));

        cluster.Members.Except([victim, leader]).Single().Kill();
        Assert.NotEqual(EtcdError.None, cluster.Do(() => leader.PutAsync("k", "w")));
        victim.Stop();
        Assert.Equal("restored"u8, victim.Disk.ReadFile(Database));
    }
}
