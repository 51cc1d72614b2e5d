using Netcd.Core.Lifecycle;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Clusters;

/// <summary>A member refuses calls once it knows that it has no leader, but not during an election.</summary>
public sealed class ClientServiceTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(3, false)]
    [InlineData(4, false)]
    public void No_member_refuses_calls_during_an_election(int seed, bool isFast)
    {
        TestCluster cluster = new TestCluster(seed, 3, o => o with { FastFailover = isFast }).Start();
        cluster.RunFor(Second);
        cluster.Leader!.Kill();

        Assert.False(cluster.Schedule.TryRun(
            () => cluster.Running.Any(static member => member.Member!.Members.Service.Refusal is not null),
            10 * Second));
        Assert.NotNull(cluster.Leader);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_without_a_quorum_serves_what_etcd_does_until_it_has_a_leader(bool hasPreVote)
    {
        TestCluster cluster = new TestCluster(5, 3, o => o with { PreVote = hasPreVote }).Start();
        TestMember alone = cluster.Leader!;
        TestMember[] others = [.. cluster.Members.Where(member => member != alone)];
        Array.ForEach(others, static member => member.Stop());
        cluster.Run(() => !alone.Member!.Members.HasLeader);

        Assert.Null(alone.Member!.Members.Service.Refusal);
        Assert.False(cluster.Do(async () => await alone.Member.Members.Search.WaitAsync()));
        Assert.Equal(new(ClientCalls.WithoutLeader, MemberRefusals.NoLeader), alone.Member.Members.Service);

        others[0].Start();
        cluster.Run(() => alone.Member.Members.HasLeader);
        Assert.Equal(new(ClientCalls.All, null), alone.Member.Members.Service);
    }

    [Fact]
    public void A_status_is_ready_or_starting_exactly_if_it_refuses_nothing() => Assert.All(
        Enum.GetValues<MemberStatus>().Select(StatusRules.Of),
        static rules => Assert.Equal(
            rules.IsReady || rules.Keys == KeyService.OnceReady,
            ClientService.Of(rules, isCutOff: false, isStalled: false) is { Calls: ClientCalls.All, Refusal: null }));
}
