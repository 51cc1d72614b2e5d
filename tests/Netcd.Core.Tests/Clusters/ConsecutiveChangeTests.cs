using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Raft ignores a membership change while the leader has not applied the entries before it.</summary>
public sealed class ConsecutiveChangeTests
{
    private readonly TestCluster _cluster =
        new TestCluster(3, 3, static o => o with { StrictReconfigurationCheck = false, MaxLearners = 2 }).Start();

    [Fact]
    public void Change_succeeds_although_the_leader_is_still_applying_the_previous_one()
    {
        _cluster.Leader!.SlowLoop = ("apply", TimeSpan.FromMilliseconds(200));
        int follower = _cluster.Members.Index().First(member => member.Item != _cluster.Leader).Index;

        Assert.Equal(EtcdError.None, MemberChanges.Add(_cluster, follower, "http://a:2380", isLearner: true));
        Assert.Equal(EtcdError.None, MemberChanges.Add(_cluster, follower, "http://b:2380", isLearner: true));
    }

    [Fact]
    public void Change_succeeds_at_a_leader_that_has_not_applied_the_entries_of_its_predecessor()
    {
        TestMember old = _cluster.Leader!;
        TestMember next = _cluster.Members.First(member => member != old);
        next.SlowLoop = ("apply", TimeSpan.FromMilliseconds(500));
        _cluster.Do(() => old.PutAsync("k", "v"));
        _cluster.Do(() => old.Member!.Transfer.MoveAsync(next.Id, CancellationToken.None));

        Assert.Equal(EtcdError.None, MemberChanges.Remove(_cluster, old.Id));
    }
}
