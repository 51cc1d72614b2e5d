using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using static Netcd.Core.Tests.Clusters.MemberChanges;
using static Netcd.Protocol.Rpc.DowngradeRequest.Types;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Members that come, go, learn and move; what the leader does for the others.</summary>
public sealed class MembershipChangeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_is_added_catches_up_and_takes_part(bool bySnapshot)
    {
        TestCluster cluster = new TestCluster(11, 3, o => bySnapshot ? o with { SnapshotCount = 10, SnapshotCatchUpEntries = 5 } : o).Start();
        for (int i = 0; i < 60; i++)
        {
            Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Members[0].PutAsync("k", $"{i}")));
        }

        TestMember joining = cluster.Add("n3", o => o with { IsNewCluster = false, InitialCluster = cluster.InitialCluster + ",n3=http://n3:2380" });
        cluster.RunFor(PeerConnections.HealthyAfter);
        Assert.Equal(EtcdError.None, Add(cluster, 1, "http://n3:2380", isLearner: false));
        joining.Start();
        cluster.Run(() => joining.IsAnnounced);
        cluster.Agree();
        Assert.Equal("59", joining.Local("k"));
        Assert.Equal(bySnapshot, cluster.Network.Snapshots > 0);
        Assert.Equal(4, joining.Member!.Membership.View.Members.Length);
        Assert.Equal(cluster.Members[0].Member!.ClusterId, joining.Member.ClusterId);

        joining.Crash();
        joining.Start();
        cluster.Run(() => joining.IsAnnounced);
        Assert.Equal("59", cluster.Do(() => joining.GetAsync("k")));
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(1, 500_000)]
    public void A_member_that_joins_a_lone_one_whose_log_is_kept_short_begins_with_a_snapshot(int puts, int size)
    {
        TestCluster cluster = new TestCluster(19, 1, o => o with { SnapshotCatchUpEntries = 5 }).Start();
        TestMember only = cluster.Members[0];
        for (int i = 0; i < 11; i++)
        {
            string[] values = [.. Enumerable.Range(0, puts).Select(j => $"{i} {j}".PadRight(size))];
            Assert.All(
                cluster.Do(() => Task.WhenAll(values.Select(value => only.PutAsync("k", value)))),
                error => Assert.Equal(EtcdError.None, error));
        }

        cluster.RunFor(PeerConnections.HealthyAfter);
        Assert.Equal(EtcdError.None, Add(cluster, 0, "http://n1:2380", isLearner: false));
        TestMember joining = cluster.Add("n1", o => o with { IsNewCluster = false, InitialCluster = cluster.InitialCluster + ",n1=http://n1:2380" });
        joining.Start();
        cluster.Run(() => joining.IsAnnounced);
        cluster.Agree();
        Assert.Equal($"10 {puts - 1}".PadRight(size), joining.Local("k"));
        Assert.True(cluster.Network.Snapshots > 0);
        Assert.Equal(EtcdError.None, cluster.Do(() => joining.PutAsync("k", "of both")));
        cluster.Agree();
        Assert.Equal("of both", only.Local("k"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_with_an_outdated_list_joins_only_if_it_takes_the_current_members(bool takesCurrentMembers)
    {
        TestCluster cluster = new TestCluster(13, 3).Start();
        cluster.RunFor(PeerConnections.HealthyAfter);
        Assert.Equal(EtcdError.None, Add(cluster, 0, "http://n3:2380", isLearner: false));
        TestMember joining = cluster.Add("n3", o => o with
        {
            IsNewCluster = false,
            JoinsCurrentMembers = takesCurrentMembers,
            InitialCluster = "n0=http://n0:2380,n1=http://n1:2380,n3=http://n3:2380",
        });
        joining.Start();
        cluster.Run(() => joining.StartError is not null || joining.IsAnnounced);
        if (takesCurrentMembers)
        {
            Assert.Null(joining.StartError);
            Assert.Equal(4, joining.Member!.Membership.View.Members.Length);
        }
        else
        {
            Assert.Contains("member count is unequal", joining.StartError?.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_member_that_takes_the_current_members_skips_a_peer_that_does_not_list_it_yet()
    {
        TestCluster cluster = new TestCluster(21, 3, o => o with { StrictReconfigurationCheck = false }).Start();
        TestMember lagging = cluster.Members[0];
        TestMember[] majority = [cluster.Members[1], cluster.Members[2]];
        cluster.Network.Isolate(lagging.Url, majority.Select(m => m.Url));
        cluster.Run(() => majority.Any(m => m.Member!.Raft.View.IsLeader));
        Assert.Equal(EtcdError.None, Add(cluster, 1, "http://n3:2380", isLearner: true));
        TestMember joining = cluster.Add("n3", o => o with
        {
            IsNewCluster = false,
            JoinsCurrentMembers = true,
            InitialCluster = cluster.InitialCluster + ",n3=http://n3:2380",
        });
        joining.Start();

        string warning = $"a peer does not list this member yet address={lagging.Url}/members";
        cluster.Run(() => joining.StartError is not null || joining.Log.Has(warning));
        cluster.Network.HealAll();
        cluster.Run(() => joining.StartError is not null || joining.IsAnnounced);

        Assert.Null(joining.StartError);
        cluster.Agree();
        Assert.Contains(lagging.Member!.Membership.View.Members, m => m.Id == joining.Id);
    }

    [Fact]
    public void A_member_that_takes_the_current_members_must_still_be_one_of_them()
    {
        TestCluster cluster = new TestCluster(14, 1).Start();
        TestMember joining = cluster.Add("n9", o => o with
        {
            IsNewCluster = false,
            JoinsCurrentMembers = true,
            InitialCluster = cluster.InitialCluster + ",n9=http://n9:2380",
        });
        joining.Start();
        cluster.Run(() => joining.StartError is not null);
        Assert.Contains("cannot fetch cluster info", joining.StartError!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_does_not_join_a_cluster_that_does_not_expect_it()
    {
        TestCluster cluster = new TestCluster(12, 1).Start();
        TestMember joining = cluster.Add("n9", o => o with { IsNewCluster = false, InitialCluster = cluster.InitialCluster + ",n9=http://n9:2380" });
        joining.Start();
        cluster.Run(() => joining.StartError is not null);
        Assert.Contains("member count is unequal", joining.StartError!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("3.6.14", "3.6.0", "`etcdctl downgrade enable 3.5`")]
    [InlineData("3.7.1", "3.7.0", "`etcdctl downgrade enable 3.6`, then `etcdctl downgrade enable 3.5`")]
    [InlineData("3.7.1", "3.5.0", null)]
    [InlineData("3.6.14", "3.5.0", null)]
    public void A_member_joins_members_of_newer_releases_only_where_all_can_go_on(string server, string version, string? wayOut)
    {
        TestCluster cluster = new TestCluster(17, 1).Start();
        cluster.RunFor(PeerConnections.HealthyAfter);
        Assert.Equal(EtcdError.None, Add(cluster, 0, "http://n1:2380", isLearner: false));
        cluster.Network.OtherReleases["http://n0:2380"] = new PeerVersions(server, version);
        TestMember joining = cluster.Add("n1", o => o with { IsNewCluster = false, InitialCluster = cluster.InitialCluster + ",n1=http://n1:2380" });
        joining.Start();
        cluster.Run(() => joining.StartError is not null || joining.IsAnnounced);
        if (wayOut is null)
        {
            Assert.True(joining.IsAnnounced);
            return;
        }

        Assert.Contains(wayOut, joining.StartError!.Message, StringComparison.Ordinal);
        Assert.False(joining.Disk.DirectoryExists("/data"));
    }

    [Fact]
    public void A_learner_learns_is_promoted_through_any_member_and_votes()
    {
        TestCluster cluster = new TestCluster(15, 2).Start();
        cluster.RunFor(PeerConnections.HealthyAfter);
        Assert.Equal(EtcdError.None, Add(cluster, 0, "http://n2:2380", isLearner: true));
        ulong id = cluster.Leader!.Member!.Membership.View.Learners()[0];
        Assert.Equal(EtcdError.TooManyLearners, Add(cluster, 0, "http://n3:2380", isLearner: true));
        cluster.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(EtcdError.PeerUrlExists, Add(cluster, 0, "http://n2:2380", isLearner: true));
        Assert.Equal(EtcdError.LearnerNotReady, Promote(cluster, cluster.Members[0], id));
        Assert.Equal(EtcdError.LearnerNotReady, Promote(cluster, cluster.Members[1], id));
        TestMember learner = cluster.Add("n2", o => o with { IsNewCluster = false, InitialCluster = cluster.InitialCluster + ",n2=http://n2:2380" });
        learner.Start();
        cluster.Run(() => learner.IsAnnounced);
        cluster.Agree();
        Assert.True(learner.Member!.Membership.IsLocalLearner);
        Assert.Equal(EtcdError.None, Promote(cluster, cluster.Members.First(m => m != cluster.Leader && m != learner), id));
        cluster.Agree();
        Assert.Equal(EtcdError.MemberNotLearner, Promote(cluster, cluster.Leader!, id));
        Assert.Equal(EtcdError.MemberNotFound, Promote(cluster, cluster.Leader!, 12345));
        cluster.Leader!.Crash();
        cluster.Run(() => cluster.Leader is not null);
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync("k", "v")));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Promoting_a_voter_names_the_mistake_in_a_cluster_with_a_bare_quorum(int voters)
    {
        TestCluster cluster = new TestCluster(25, voters).Start();
        TestMember leader = cluster.Leader!;
        cluster.Members.FirstOrDefault(m => m != leader)?.Crash();

        Assert.Equal(EtcdError.MemberNotLearner, Promote(cluster, leader, leader.Id));
    }

    [Fact]
    public void Changes_that_endanger_the_quorum_are_refused()
    {
        TestCluster cluster = new TestCluster(16, 3).Start();
        Assert.Equal(EtcdError.Unhealthy, Add(cluster, 0, "http://n3:2380", isLearner: false));
        cluster.RunFor(PeerConnections.HealthyAfter);
        cluster.Members[2].Crash();
        cluster.Run(() => cluster.Leader is not null);
        Assert.Equal(EtcdError.Unhealthy, Remove(cluster, cluster.Members[0].Id));
        Assert.Equal(EtcdError.MemberBadUrls, Add(cluster, 0, "n3:2380", isLearner: false));
        Assert.Equal(EtcdError.None, Remove(cluster, cluster.Leader!.Member!.Membership.View.Members.First(m => m.Name == "n2").Id));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Nobody_joins_while_the_cluster_could_not_bear_another_member_that_is_down(bool isLearner)
    {
        TestCluster cluster = new TestCluster(21, 3).Start();
        cluster.RunFor(PeerConnections.HealthyAfter * 2);
        cluster.Members.First(m => m != cluster.Leader).Crash();
        int through = cluster.Members.ToList().IndexOf(cluster.Leader!);
        Assert.Equal(EtcdError.Unhealthy, Add(cluster, through, "http://n3:2380", isLearner));
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync("k", "v")));
    }

    [Fact]
    public void A_learner_that_is_gone_again_does_not_become_a_voter_that_the_quorum_needs()
    {
        TestCluster cluster = new TestCluster(22, 2).Start();
        cluster.RunFor(PeerConnections.HealthyAfter * 2);
        Assert.Equal(EtcdError.None, Add(cluster, 0, "http://n2:2380", isLearner: true));
        TestMember learner = cluster.Add("n2", o => o with { IsNewCluster = false, InitialCluster = cluster.InitialCluster + ",n2=http://n2:2380" });
        learner.Start();
        cluster.Run(() => learner.IsAnnounced);
        cluster.Agree();
        ulong id = learner.Id;
        learner.Crash();
        Assert.Equal(EtcdError.None, Promote(cluster, cluster.Leader!, id));

        cluster = new TestCluster(23, 3).Start();
        cluster.RunFor(PeerConnections.HealthyAfter * 2);
        Assert.Equal(EtcdError.None, Add(cluster, 0, "http://n3:2380", isLearner: true));
        learner = cluster.Add("n3", o => o with { IsNewCluster = false, InitialCluster = cluster.InitialCluster + ",n3=http://n3:2380" });
        learner.Start();
        cluster.Run(() => learner.IsAnnounced);
        cluster.Agree();
        id = learner.Id;
        learner.Crash();
        cluster.Members.First(m => m != cluster.Leader && m != learner).Crash();
        Assert.Equal(EtcdError.Unhealthy, Promote(cluster, cluster.Leader!, id));
    }

    [Theory]
    [InlineData("[]")]
    [InlineData("http://[::1")]
    [InlineData("http://n0")]
    [InlineData("")]
    public void Peer_urls_that_no_member_could_use_are_refused(string url)
    {
        TestCluster cluster = new TestCluster(24, 1).Start();
        Assert.Equal(EtcdError.MemberBadUrls, cluster.Do(async () => (await cluster.Leader!.Member!.Members.ProposeUpdateAsync(cluster.Leader!.Id, [url])).Error));
        Assert.Equal(EtcdError.MemberBadUrls, Add(cluster, 0, url, isLearner: false));
        Assert.Equal("http://n0:2380", Assert.Single(cluster.Leader!.Member!.Membership.View.Members).PeerUrls[0]);
    }

    [Fact]
    public void Updated_peer_urls_reach_everyone()
    {
        TestCluster cluster = new TestCluster(17, 3).Start();
        TestMember moved = cluster.Members.First(m => m != cluster.Leader);
        ulong id = moved.Id;
        Assert.Equal(EtcdError.None, cluster.Do(async () => (await cluster.Leader!.Member!.Members.ProposeUpdateAsync(id, ["http://moved:2380"])).Error));
        moved.Stop();
        moved.Options = moved.Options with { PeerUrls = ["http://moved:2380"] };
        moved.Start();
        cluster.Run(() => moved.IsAnnounced);
        cluster.Agree();
        Assert.Equal("http://moved:2380", Assert.Single(moved.Member!.Membership.View.Find(id)!.PeerUrls));
    }

    [Fact]
    public void Leases_are_renewed_and_told_through_any_member()
    {
        TestCluster cluster = new TestCluster(18, 3).Start();
        TestMember other = cluster.Members.First(m => m != cluster.Leader);
        Assert.Equal(EtcdError.None, cluster.Do(async () => (await other.Member!.Leases.GrantAsync(new LeaseGrantRequest { ID = 7, TTL = 100 })).Error));
        cluster.RunFor(TimeSpan.FromSeconds(10));
        (EtcdError error, LeaseTimeToLiveResponse? status) = cluster.Do(() => other.Member!.Leases.TimeToLiveAsync(new LeaseTimeToLiveRequest { ID = 7 }, default).InStep());
        Assert.Equal(EtcdError.None, error);
        Assert.InRange(status!.TTL, 85, 91);
        Assert.Equal((EtcdError.None, 100), cluster.Do(() => other.Member!.Leases.KeepAliveAsync(7, default).InStep()));
        Assert.Equal((EtcdError.None, 0), cluster.Do(() => other.Member!.Leases.KeepAliveAsync(8, default).InStep()));
        Assert.Equal(-1, cluster.Do(() => other.Member!.Leases.TimeToLiveAsync(new() { ID = 8 }, default).InStep()).Item2?.TTL);

        cluster.Leader!.Crash();
        cluster.Run(() => cluster.Leader is not null);
        Assert.Equal((EtcdError.None, 100), cluster.Do(() => cluster.Running.First(m => m != cluster.Leader).Member!.Leases.KeepAliveAsync(7, default).InStep()));
        cluster.RunFor(TimeSpan.FromSeconds(103));
        Assert.All(cluster.Running, m => Assert.Equal(0, m.Member!.Lessor.Count));
    }

    [Fact]
    public void One_member_becomes_a_cluster_of_its_own_and_grows_again()
    {
        TestCluster cluster = new TestCluster(19, 3).Start();
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Members[1].PutAsync("k", "v")));
        cluster.Agree();
        TestMember last = cluster.Members[0];
        cluster.Members[1].Crash();
        cluster.Members[2].Crash();
        last.Stop();
        MemberOptions options = last.Options;
        last.Options = options with { ForceNewCluster = true };
        last.Start();
        cluster.Run(() => last.IsAnnounced);
        Assert.Equal("v", cluster.Do(() => last.GetAsync("k")));
        Assert.Equal([last.Id], last.Member!.Membership.View.Members.Select(m => m.Id));
        last.Stop();
        last.Options = options;
        last.Start();
        cluster.Run(() => last.IsAnnounced);
        Assert.Equal(EtcdError.None, cluster.Do(() => last.PutAsync("k", "w")));
        Assert.Equal(EtcdError.None, Add(cluster, 0, "http://n4:2380", isLearner: false));
    }

    [Fact]
    public void A_downgrade_is_validated_enabled_and_cancelled()
    {
        TestCluster cluster = new TestCluster(20, 3, static o => o with { Release = EtcdRelease.V36 }).Start();
        cluster.Run(() => cluster.Members.All(m => m.Member!.Membership.View.ClusterVersion == EtcdVersion.Parse("3.6.0")));
        EtcdMember member = cluster.Members[0].Member!;
        Assert.Equal(EtcdError.InvalidDowngradeTargetVersion, cluster.Do(() => member.Maintenance.DowngradeAsync(DowngradeAction.Enable, "3.3").InStep()));
        Assert.Equal(EtcdError.NoInflightDowngrade, cluster.Do(() => member.Maintenance.EndDowngradeAsync().InStep()));
        Assert.Equal(EtcdError.None, cluster.Do(() => member.Maintenance.DowngradeAsync(DowngradeAction.Enable, "3.5").InStep()));
        Assert.Equal(EtcdError.DowngradeInProgress, cluster.Do(() => member.Maintenance.DowngradeAsync(DowngradeAction.Validate, "3.5.0").InStep()));
        cluster.Run(() => cluster.Members.All(m => m.Member!.Membership.View.Downgrade is { Enabled: true, TargetVersion: "3.5.0" }));
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Members[1].Member!.Maintenance.EndDowngradeAsync().InStep()));
    }
}
