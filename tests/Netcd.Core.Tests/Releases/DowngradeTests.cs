using Netcd.Core.Membership;
using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Errors;
using static Netcd.Protocol.Rpc.DowngradeRequest.Types;

namespace Netcd.Core.Tests.Releases;

/// <summary>Cluster version, storage version and what a member stands for go up and down together.</summary>
public sealed class DowngradeTests
{
    [Fact]
    public void A_cluster_goes_down_step_by_step_and_its_members_with_it()
    {
        TestCluster cluster = new TestCluster(61, 3, static o => o with { Release = null }).Start();
        Reach(cluster, "3.7.0", "3.7.0");
        Assert.Equal(EtcdError.InvalidDowngradeTargetVersion, Enable(cluster, "3.5"));
        foreach ((string target, string version) in ((string, string)[])[("3.6", "3.6.0"), ("3.5", "3.5.0")])
        {
            Assert.Equal(EtcdError.None, Enable(cluster, target));
            Reach(cluster, version, version);
            Assert.All(cluster.Members, static m => Assert.Contains(m.Disk.List("/data/member/snap"), static name => name.EndsWith(".snap", StringComparison.Ordinal)));
            foreach (TestMember member in cluster.Members)
            {
                Restart(cluster, member);
                Assert.Equal(target, member.Member!.Membership.Release.Line.MajorMinor);
            }

            cluster.Run(() => cluster.Members.All(static m => !m.Member!.Membership.View.Downgrade.Enabled));
        }

        cluster.Agree();
    }

    [Fact]
    public void A_cancelled_downgrade_leads_back_up()
    {
        TestCluster cluster = new TestCluster(62, 1, static o => o with { Release = null }).Start();
        Reach(cluster, "3.7.0", "3.7.0");
        Assert.Equal(EtcdError.None, Enable(cluster, "3.6"));
        Reach(cluster, "3.6.0", "3.6.0");
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.Member!.Maintenance.EndDowngradeAsync().AsTask()));
        Reach(cluster, "3.7.0", "3.7.0");
    }

    [Fact]
    public void A_cluster_of_3_5_stays_there_until_all_members_are_told_to_stand_for_more()
    {
        TestCluster cluster = new TestCluster(63, 2).Start();
        Reach(cluster, "3.5.0", "3.5.0");
        foreach (TestMember member in cluster.Members)
        {
            member.Options = member.Options with { Release = null };
            Restart(cluster, member);
        }

        cluster.RunFor(TimeSpan.FromSeconds(10));
        Reach(cluster, "3.5.0", "3.5.0");
        foreach (TestMember member in cluster.Members)
        {
            Assert.Equal("3.5.0", cluster.Leader!.Member!.Membership.View.ClusterVersion.ToString());
            member.Options = member.Options with { Release = EtcdRelease.Newest };
            Restart(cluster, member);
        }

        Reach(cluster, "3.7.0", "3.7.0");
    }

    [Fact]
    public void A_member_that_is_told_to_stand_for_less_than_its_cluster_does_not_start()
    {
        TestCluster cluster = new TestCluster(64, 1, static o => o with { Release = EtcdRelease.V36 }).Start();
        Reach(cluster, "3.6.0", "3.6.0");
        TestMember member = cluster.Members[0];
        member.Stop();
        member.Options = member.Options with { Release = EtcdRelease.V35 };
        member.Start();
        cluster.Run(() => member.StartError is not null);
        Assert.IsType<IncompatibleClusterException>(member.StartError);
        Assert.Contains("Restart it without --emulated-version if that flag is set; to move to 3.5, run `etcdctl downgrade enable 3.5`", member.StartError!.Message, StringComparison.Ordinal);
    }

    private static EtcdError Enable(TestCluster cluster, string target) => cluster.Do(() => cluster.Leader!.Member!.Maintenance.DowngradeAsync(DowngradeAction.Enable, target).AsTask());

    private static void Restart(TestCluster cluster, TestMember member)
    {
        member.Stop();
        member.Start();
        cluster.Run(() => member.IsAnnounced && cluster.Leader is not null);
    }

    private static void Reach(TestCluster cluster, string version, string storage) => cluster.Run(() => cluster.Members.All(m =>
        m.IsRunning && m.Member!.Membership.View.ClusterVersion?.ToString() == version && m.Member.Storage.Current?.ToString() == storage));
}
