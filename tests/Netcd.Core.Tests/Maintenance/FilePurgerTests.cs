using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Maintenance;

public sealed class FilePurgerTests
{
    [Fact]
    public void A_log_that_grows_quickly_is_purged_before_the_interval_is_over()
    {
        TestCluster cluster = new TestCluster(1, 1, static o => o with { SnapshotCount = 5, WalSegmentBytes = 10 << 20, MaxWals = 1, PurgeInterval = TimeSpan.FromDays(1) }).Start();
        string megabyte = new('v', 1 << 20);
        for (int i = 0; i < 120; i++)
        {
            Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync("k", megabyte)));
        }

        cluster.RunFor(TimeSpan.FromSeconds(1));
        Assert.InRange(cluster.Leader!.Disk.List("/data/member/wal").Count(static name => name.EndsWith(".wal", StringComparison.Ordinal)), 1, 5);
    }

    [Fact]
    public void A_purge_that_overlaps_a_stop_keeps_the_segments_that_a_restart_needs()
    {
        TestCluster cluster = new TestCluster(1, 1, static o => o with
        {
            WalSegmentBytes = 20_000,
            MaxWals = 1,
            PurgeInterval = TimeSpan.FromSeconds(1),
        }).Start();
        TestMember member = cluster.Leader!;
        string value = new('v', 10_000);
        for (int i = 0; i < 10; i++)
        {
            Assert.Equal(EtcdError.None, cluster.Do(() => member.PutAsync("k", value)));
        }

        cluster.Run(() => member.Member!.Tasks.Running.Contains("file purger"));
        member.Member!.Stop();
        cluster.Run(() => !member.Member.Tasks.Running.Contains("file purger"));
        member.Kill();
        member.Start();
        cluster.Run(() => member.StartError is not null || member.IsAnnounced);

        Assert.Null(member.StartError);
        Assert.Equal(value, member.Local("k"));
    }
}
