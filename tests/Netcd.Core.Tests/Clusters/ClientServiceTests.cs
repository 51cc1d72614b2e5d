using Netcd.Core.Api;
using Netcd.Core.Host;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

/// <summary>A member tells a lasting lack of a leader from an election, and both from a fault of its own.</summary>
public sealed class ClientServiceTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(3, false)]
    [InlineData(4, false)]
    public void No_member_counts_as_cut_off_during_an_election(int seed, bool isFast)
    {
        TestCluster cluster = new TestCluster(seed, 3, o => o with { FastFailover = isFast }).Start();
        cluster.RunFor(Second);
        cluster.Leader!.Kill();

        Assert.False(cluster.Schedule.TryRun(
            () => cluster.Running.Any(static member => member.Member!.Fitness.Conditions.IsCutOff),
            10 * Second));
        Assert.NotNull(cluster.Leader);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_without_a_quorum_is_cut_off_but_has_no_fault_of_its_own(bool hasPreVote)
    {
        TestCluster cluster = new TestCluster(5, 3, o => o with { PreVote = hasPreVote }).Start();
        TestMember alone = cluster.Leader!;
        TestMember[] others = [.. cluster.Members.Where(member => member != alone)];
        Array.ForEach(others, static member => member.Stop());
        cluster.Run(() => !alone.Member!.Members.HasLeader);

        MemberFitness fitness = alone.Member!.Fitness;
        Assert.False(fitness.Conditions.IsCutOff);
        Assert.False(cluster.Do(async () => await alone.Member.Members.Search.WaitAsync()));
        Assert.True(fitness.Conditions.IsCutOff);
        Assert.InRange(fitness.Conditions.WithoutLeader, 2 * Second, 4 * Second);
        Assert.Equal(new(ClientCalls.All, null), fitness.Service);

        others[0].Start();
        cluster.Run(() => alone.Member.Members.HasLeader);
        Assert.Equal((false, TimeSpan.Zero), (fitness.Conditions.IsCutOff, fitness.Conditions.WithoutLeader));
    }

    [Fact]
    public void A_login_that_a_fault_interrupts_gets_no_token_that_only_this_member_knows()
    {
        // A single member's read barrier does not wait, so the fault comes while the password is checked.
        TestCluster cluster = new TestCluster(6, 1, static o => o with { BcryptCost = 4 }).Start();
        EtcdMember member = cluster.Leader!.Member!;
        AuthApi auth = member.Auth;
        var grant = new AuthUserGrantRoleRequest { User = "root", Role = "root" };
        var enable = new AuthEnableRequest();
        cluster.Do(async () => await auth.ChangeAsync(
            InternalRequestKind.AuthUserAdd, new AuthUserAddRequest { Name = "root", Password = "secret" }));
        cluster.Do(async () => await auth.ChangeAsync(InternalRequestKind.AuthUserGrantRole, grant));
        cluster.Do(async () => await auth.ChangeAsync(InternalRequestKind.AuthEnable, enable));
        var login = new AuthenticateRequest { Name = "root", Password = "secret" };

        EtcdError interrupted = cluster.Do(async () =>
        {
            ValueTask<ApplyResult> running = auth.LogInAsync(login, default);
            member.State.LoseDirectory();
            return (await running).Error;
        });

        Assert.Equal(EtcdError.Stopped, interrupted);
        Assert.Equal(EtcdError.None, cluster.Do(async () => await auth.LogInAsync(login, default)).Error);
    }

    [Fact]
    public void A_status_is_ready_or_starting_exactly_if_it_refuses_nothing() => Assert.All(
        Enum.GetValues<MemberStatus>().Select(StatusRules.Of),
        static rules => Assert.Equal(
            rules.IsReady || rules.Keys == KeyService.OnceReady,
            ClientService.Of(rules, isStalled: false) is { Calls: ClientCalls.All, Refusal: null }));

    [Fact]
    public void Only_a_member_that_is_about_to_stop_leaves_its_connections_to_the_stop() => Assert.Equal(
        [MemberStatus.DataLost, MemberStatus.Removed, MemberStatus.Stopping],
        Enum.GetValues<MemberStatus>().Where(
            static status => ClientService.Of(StatusRules.Of(status), isStalled: false).IsEnding));
}
