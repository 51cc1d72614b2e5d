using Netcd.Core.Bootstrap;
using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Bootstrap;

/// <summary>
/// Members restored from copies of different times: two older ones go on by themselves, then the third comes with entries that were committed once
/// and stand in no other log. It must never mix the two histories.
/// </summary>
public sealed class DivergedCopiesTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(100)]
    public void The_newest_copy_stops_and_says_what_to_do(int writesWithoutIt)
    {
        TestCluster cluster = StartWithNewerThird(static o => o, writesWithoutIt);
        TestMember newer = cluster.Members[2];

        // A verdict on its keys can come first, but the repair then stops at the same entries.
        cluster.RunWithRestarts(TimeSpan.FromSeconds(30));
        Assert.True(newer.Member!.Faulted.IsCompleted);
        Assert.Contains("etcdctl member remove", ReasonOf(newer), StringComparison.Ordinal);
        Assert.True(newer.Disk.ReadFile("/data/member/snap/db").AsSpan().IndexOf("k39"u8) > 0);
        Assert.All(cluster.Members.Take(2), static m => Assert.False(m.Member!.Faulted.IsCompleted));
    }

    /// <summary>With logs that are cut often the entries cannot be compared; a snapshot from the leader then replaces everything.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(100)]
    public void With_a_short_log_it_stops_or_refuses_or_takes_over_what_the_others_have(int writesWithoutIt)
    {
        TestCluster cluster = StartWithNewerThird(static o => o with { SnapshotCount = 25, SnapshotCatchUpEntries = 5 }, writesWithoutIt);
        TestMember newer = cluster.Members[2];
        for (int i = 0; i < 100 && !newer.Member!.Faulted.IsCompleted; i++)
        {
            // Nothing that only the newest copy acknowledges is committed: both others have it.
            Assert.Equal(EtcdError.None, Put(cluster, cluster.Members.First(m => m != newer && m.Member!.Raft.View.IsLeader), $"besides{i}"));
        }

        cluster.Schedule.Run(
            () => newer.IsAnnounced || newer.Member!.Faulted.IsCompleted || newer.Member.RefusesKeys.IsCompleted,
            TimeSpan.FromSeconds(60));
        if (newer.Member!.State.Rules.KeepsOwnData && !newer.Log.Has("applying snapshot"))
        {
            Assert.Equal("v", newer.Local("k39"));
            return;
        }

        if (newer.Member!.Faulted.IsCompleted)
        {
            string reason = ReasonOf(newer);
            if (!reason.Contains("After a restart", StringComparison.Ordinal))
            {
                Assert.Contains("etcdctl member remove", reason, StringComparison.Ordinal);
                return;
            }

            newer.Stop();
            newer.Start();

            // If a verdict on its keys came first, the member is repaired, and asks for another restart.
            cluster.RunWithRestarts(TimeSpan.FromSeconds(30));
            cluster.Run(() => newer.IsAnnounced);
        }

        cluster.Agree();
    }

    private static string ReasonOf(TestMember stopped) => stopped.Member!.Faulted.GetAwaiter().GetResult().Message;

    private static TestCluster StartWithNewerThird(Func<MemberOptions, MemberOptions> configure, int writesWithoutIt)
    {
        TestCluster cluster = new TestCluster(32, 3, configure).Start();
        Write(cluster, 20);
        cluster.Agree();
        cluster.RunFor(TimeSpan.FromSeconds(1));
        DirectoryImage[] older = [.. cluster.Members.Select(static m => DirectoryImage.Of(m.Disk, "/data"))];
        Write(cluster, 40);
        cluster.Agree();
        foreach (TestMember member in cluster.Members)
        {
            member.Stop();
        }

        for (int i = 0; i < 2; i++)
        {
            cluster.Members[i].Disk = older[i].ToDisk();
            cluster.Members[i].Start();
        }

        cluster.Run(() => cluster.Members.Take(2).All(static m => m.IsAnnounced));
        Write(cluster, writesWithoutIt);
        cluster.Members[2].Start();
        cluster.Schedule.Run(() => cluster.Members[2].Member is not null, TimeSpan.FromSeconds(60));
        return cluster;
    }

    private static void Write(TestCluster cluster, int count)
    {
        for (int i = 0; i < count; i++)
        {
            cluster.Run(() => cluster.Leader is not null);
            Assert.Equal(EtcdError.None, Put(cluster, cluster.Leader!, $"k{i}"));
        }
    }

    private static EtcdError Put(TestCluster cluster, TestMember member, string key)
    {
        Task<EtcdError>? put = null;
        cluster.Schedule.Add(TimeSpan.Zero, () => put = member.PutAsync(key, "v"));
        cluster.Schedule.Run(() => put?.IsCompleted == true, TimeSpan.FromSeconds(60));
        return put!.GetAwaiter().GetResult();
    }
}
