using Netcd.Core.Membership;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Membership;
using static Netcd.Protocol.Rpc.DowngradeRequest.Types;

namespace Netcd.Core.Tests.Releases;

/// <summary>A version changes only on request, and only if the cluster can still start afterward.</summary>
public sealed class VersionKeepingTests
{
    [Theory]
    [InlineData("3.5", 2)]
    [InlineData("3.6", 1000)]
    [InlineData("3.7", 2)]
    [InlineData("3.7", 1000)]
    public void Restart_keeps_the_version_while_a_member_is_absent(string version, ulong snapshotCount)
    {
        EtcdRelease release = EtcdRelease.Parse(version)!;
        var cluster = new TestCluster(1, 3, o => o with { Release = release, SnapshotCount = snapshotCount });
        TestMember member = StartTwo(cluster);
        Assert.Equal(EtcdVersion.MinCluster, member.Member!.Membership.View.ClusterVersion);

        cluster.Restart(member, member.Options with { Release = null });
        Assert.Same(release, member.Member!.Membership.Release);
    }

    [Theory]
    [InlineData("3.5")]
    [InlineData("3.7")]
    public void Choice_of_a_replaced_leader_does_not_lower_the_version(string version)
    {
        EtcdRelease release = EtcdRelease.Parse(version)!;
        var cluster = new TestCluster(1, 3, o => o with { Release = release });
        cluster.Network.CallTime = TimeSpan.FromMilliseconds(100);
        cluster.Members.ToList().ForEach(static m => m.Start());
        cluster.Run(() => cluster.Leader is not null);
        TestMember first = cluster.Leader!;
        TestMember other = cluster.Members.First(m => m != first);
        cluster.Network.Isolate(first.Url, [other.Url]);
        cluster.Run(() => first.Log.Has("API cluster-version=3.0"));
        cluster.Network.Isolate(first.Url, cluster.Members.Select(static m => m.Url));
        cluster.Run(() => cluster.Running.Any(m => m != first && m.Member!.Raft.View.IsLeader));

        cluster.Network.Delay = (from, _) => TimeSpan.FromMilliseconds(from == first.Url ? 500 : 0);
        cluster.Network.HealAll();
        MembershipView View() => other.Member!.Membership.View;
        cluster.Run(() => View().ClusterVersion == release.Line);

        Assert.False(cluster.Schedule.TryRun(() => View().ClusterVersion != release.Line, TimeSpan.FromSeconds(10)));
    }

    [Fact]
    public void Leader_whose_choice_is_committed_late_does_not_lower_the_version()
    {
        var cluster = new TestCluster(1, 3, o => o with { Release = EtcdRelease.V37 });
        cluster.Members.ToList().ForEach(static m => m.Start());
        cluster.Run(() => cluster.Leader?.Log.Has("setting up initial cluster version") == true);
        TestMember leader = cluster.Leader!;
        TestMember[] followers = [.. cluster.Members.Where(m => m != leader)];
        followers[0].SlowLoop = ("wal", TimeSpan.FromSeconds(15));
        followers[1].Kill();
        cluster.RunFor(TimeSpan.FromSeconds(14));

        followers[0].SlowLoop = default;
        cluster.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal(EtcdRelease.V37.Line, leader.Member!.Membership.View.ClusterVersion);
    }

    [Theory]
    [InlineData("3.5")]
    [InlineData("3.6")]
    [InlineData("3.7")]
    public void Restored_cluster_has_the_version_of_its_snapshot_while_a_member_is_absent(string version)
    {
        EtcdRelease release = EtcdRelease.Parse(version)!;
        TestCluster cluster = new TestCluster(2, 3, o => o with { Release = release }).Settle();
        cluster.Restore(bump: 0);
        TestMember member = StartTwo(cluster);

        cluster.Restart(member, member.Options with { Release = null });
        Assert.Same(release, member.Member!.Membership.Release);
        Assert.Equal(release.Line, member.Member.Membership.View.ClusterVersion);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1000)]
    public void Raise_is_refused_until_the_v2_keys_are_deleted(ulong snapshotCount)
    {
        TestCluster cluster = new TestCluster(3, 1, o => o with { SnapshotCount = snapshotCount }).Settle();
        TestMember only = cluster.Members[0];
        WriteV2(cluster, V2Request.Put);
        cluster.Restart(only, only.Options with { Release = EtcdRelease.V37 });
        Assert.Contains("contains v2 keys", only.StartError!.Message, StringComparison.Ordinal);

        only.Kill();
        cluster.Restart(only, only.Options with { Release = EtcdRelease.V35, SnapshotCount = 1000 });
        WriteV2(cluster, V2Request.Delete);
        cluster.Restart(only, only.Options with { Release = EtcdRelease.V37 });
        Assert.True(only.IsAnnounced);
    }

    [Fact]
    public void Cluster_that_was_raised_with_v2_keys_starts_and_can_return_to_them()
    {
        TestCluster cluster = new TestCluster(4, 1, static o => o with { SnapshotCount = 1 }).Settle();
        TestMember only = cluster.Members[0];
        WriteV2(cluster, V2Request.Put);
        cluster.Restart(only, only.Options with { Release = EtcdRelease.V36, IgnoresV2Keys = true });
        cluster.Run(() => only.Member!.Storage.Current == EtcdRelease.V36.Line);

        cluster.Restart(only, only.Options with { Release = null, IgnoresV2Keys = false });
        Assert.Equal(
            EtcdError.None,
            cluster.Do(async () => await only.Member!.Maintenance.DowngradeAsync(DowngradeAction.Enable, "3.5")));
        cluster.Run(() => only.Member!.Storage.Current == EtcdRelease.V35.Line);
        cluster.Restart(only, only.Options with { ServesV2 = true });
        Assert.False(only.Member!.V2.Get("/1/k", recursive: false).Failed);
    }

    [Fact]
    public void Downgrade_to_3_4_is_refused_and_one_that_etcd_enabled_can_be_canceled_after_a_restart()
    {
        TestCluster cluster = new TestCluster(5, 1).Settle();
        TestMember only = cluster.Members[0];
        Assert.Equal(
            EtcdError.InvalidDowngradeTargetVersion,
            cluster.Do(async () => await only.Member!.Maintenance.DowngradeAsync(DowngradeAction.Enable, "3.4")));

        cluster.ProposeUnchecked(
            InternalRequestKind.DowngradeInfoSet, new DowngradeInfoSetRequest { Enabled = true, Ver = "3.4.0" });
        cluster.Restart(only);
        Assert.Equal(EtcdError.None, cluster.Do(async () => await only.Member!.Maintenance.EndDowngradeAsync()));
    }

    private static TestMember StartTwo(TestCluster cluster)
    {
        cluster.Members[0].Start();
        cluster.Restart(cluster.Members[1]);
        cluster.RunFor(TimeSpan.FromSeconds(15));
        for (int i = 0; i < 5; i++)
        {
            Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Members[1].PutAsync("k", "v")));
        }

        return cluster.Members[1];
    }

    private static void WriteV2(TestCluster cluster, string method) => Assert.False(cluster.Do(async () =>
        await cluster.Members[0].Member!.V2.ProposeAsync(new V2Request { Method = method, Path = "/1/k" })).Failed);
}
