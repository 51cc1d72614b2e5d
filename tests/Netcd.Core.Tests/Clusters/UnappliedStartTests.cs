using Netcd.Protocol.Errors;
using Netcd.Raft;

namespace Netcd.Core.Tests.Clusters;

/// <summary>A member has lost its data, and no member that runs has applied its earlier start.</summary>
public sealed class UnappliedStartTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_member_that_lost_its_data_is_refused(bool isNewCluster, bool witnessRestarts)
    {
        var cluster = new TestCluster(5, 3);
        (TestMember gone, TestMember wiped) = (cluster.Members[0], cluster.Members[1]);
        TestMember witness = cluster.Members[2];
        witness.Options = witness.Options with { ElectionTimeout = 5 * witness.Options.ElectionTimeout };
        cluster.Members.ToList().ForEach(static member => member.Start());
        cluster.Network.Rewrite = message =>
            message.To == witness.Member?.MemberId ? message with { Commit = 0 } : message;
        cluster.Run(() => gone.IsAnnounced && wiped.IsAnnounced);
        Assert.Equal(EtcdError.None, cluster.Do(() => gone.PutAsync("key", "value")));
        Assert.Empty(witness.Member!.Membership.View.Find(wiped.Id)!.ClientUrls);
        gone.Crash();
        wiped.Crash();
        if (witnessRestarts)
        {
            witness.Kill();
            witness.Start();
            cluster.RunFor(TimeSpan.FromSeconds(1));
        }

        (wiped.Disk, wiped.Options) = (new(), wiped.Options with { IsNewCluster = isNewCluster });
        wiped.Start();

        Exception? Refusal() =>
            wiped.StartError ?? (wiped.Member?.Faulted.IsCompleted == true ? wiped.Member.Faulted.Result : null);
        cluster.Schedule.TryRun(() => Refusal() is not null, TimeSpan.FromSeconds(20));
        Assert.Matches("has run before|has already been bootstrapped", Refusal()?.Message ?? "it takes part");
        Assert.Null(cluster.Leader);
    }

    [Theory]
    [InlineData(false, false, 1)]
    [InlineData(true, false, 1)]
    [InlineData(true, false, 2)]
    [InlineData(true, false, 3)]
    [InlineData(true, true, 1)]
    [InlineData(true, true, 2)]
    [InlineData(true, true, 3)]
    public void A_learner_that_lost_acknowledged_entries_does_not_reuse_its_id(bool rejoins, bool joins, int seed)
    {
        const string url = "http://n3:2380";
        TestCluster cluster = new TestCluster(seed, 3, o => o with { AutoRejoin = rejoins }).Start();
        cluster.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(EtcdError.None, MemberChanges.Add(cluster, 0, url, isLearner: true));
        cluster.Agree();
        TestMember learner = cluster.Add("n3", o => o with
        {
            IsNewCluster = false,
            InitialCluster = $"{cluster.InitialCluster},n3={url}",
            AutoRejoin = rejoins,
            AutoJoin = joins,
        });
        cluster.Network.Rewrite = static message =>
            message.Type == MessageType.MsgProp ? message with { Term = ulong.MaxValue } : message;
        learner.Start();
        cluster.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal((false, true), (learner.IsAnnounced, learner.Member!.AppliedIndex.Value > 3));
        ulong first = learner.Id;
        learner.Crash();
        cluster.Network.Rewrite = static message => message;

        learner.Disk = new();
        learner.Start();
        cluster.Run(() => learner.StartError is not null || learner.IsAnnounced);

        if (rejoins)
        {
            Assert.Null(learner.StartError);
            Assert.NotEqual(first, learner.Id);
        }
        else
        {
            Assert.Contains("has run before", learner.StartError?.Message);
        }
    }

    [Fact]
    public void It_waits_if_the_other_one_has_only_the_first_commit()
    {
        var cluster = new TestCluster(5, 3);
        TestMember witness = cluster.Members[2];
        witness.Options = witness.Options with { ElectionTimeout = 5 * witness.Options.ElectionTimeout };
        cluster.Members.ToList().ForEach(static member => member.Start());
        cluster.Network.Rewrite = message => message.To == witness.Member?.MemberId && !message.Entries.IsEmpty
            ? message with { Entries = message.Entries[..(message.Index == 3 ? 1 : 0)] }
            : message;
        cluster.Run(() => witness.Member?.AppliedIndex.Value == 4);
        cluster.Network.Isolate(witness.Url, cluster.Members.Select(static member => member.Url));
        TestMember wiped = cluster.Members[1];
        cluster.Run(() => wiped.IsAnnounced);
        Assert.Equal(EtcdError.None, cluster.Do(() => wiped.PutAsync("key", "value")));
        cluster.Members[0].Crash();
        wiped.Crash();
        cluster.Network.Rewrite = static message => message;
        cluster.Network.HealAll();

        wiped.Disk = new();
        wiped.Start();
        cluster.RunFor(TimeSpan.FromSeconds(30));

        Assert.Null(cluster.Leader);
        Assert.True(wiped.Log.Has("does not vote until other members confirm"));
    }
}
