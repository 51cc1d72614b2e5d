using Netcd.Core.State.Membership;
using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Releases;

/// <summary>The addition of a learner is decided once, whatever <c>--max-learners</c> is later or elsewhere.</summary>
public sealed class LearnerLimitTests
{
    [Theory]
    [InlineData(1, 2, false)]
    [InlineData(2, 1, false)]
    [InlineData(1, 2, true)]
    [InlineData(2, 1, true)]
    public void Restart_with_another_limit_keeps_the_members(int before, int after, bool isProposedByEtcd)
    {
        TestCluster cluster = new TestCluster(1, 1, o => o with { MaxLearners = before }).Settle();
        TestMember only = cluster.Members[0];
        Assert.Equal(EtcdError.None, Add(1));
        Assert.Equal(before == 1 ? EtcdError.TooManyLearners : EtcdError.None, Add(2));

        // Only netcd's own entries can be decided without the database, which a crash leaves behind.
        if (!isProposedByEtcd)
        {
            only.Crash();
        }

        cluster.Restart(only, only.Options with { MaxLearners = after });
        Assert.Equal(before, only.Member!.Membership.View.Learners().Length);

        EtcdError Add(ulong id) => isProposedByEtcd
            ? cluster.Do(async () => await only.Member!.Proposer.ProposeAsync(MembershipChange.Add(
                new Member { Id = id, PeerUrls = [$"http://l{id}:2380"], IsLearner = true }))).Error
            : MemberChanges.Add(cluster, 0, $"http://l{id}:2380", isLearner: true);
    }

    [Fact]
    public void Members_with_different_limits_agree()
    {
        TestCluster cluster = new TestCluster(
            2, 3, static o => o with { MaxLearners = o.Name == "n0" ? 2 : 1, StrictReconfigurationCheck = false });
        cluster.Settle();
        Assert.Equal(EtcdError.None, MemberChanges.Add(cluster, 0, "http://l1:2380", isLearner: true));
        Assert.Equal(EtcdError.TooManyLearners, MemberChanges.Add(cluster, 1, "http://l2:2380", isLearner: true));
        Assert.Equal(EtcdError.None, MemberChanges.Add(cluster, 0, "http://l3:2380", isLearner: true));
        cluster.Agree();
    }
}
