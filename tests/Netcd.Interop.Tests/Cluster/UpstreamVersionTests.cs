using System.Text;
using Netcd.Interop.Tests.Cluster.Load;
using Netcd.Interop.Tests.Support;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Cluster;

/// <summary>netcd beside each version of etcd in <c>NETCD_REAL_ETCD</c>.</summary>
public sealed class UpstreamVersionTests
{
    public static TheoryData<string> Versions => [.. RealEtcd.All.Keys.Order().Select(static v => v.ToString())];

    [ExtendedTheory]
    [MemberData(nameof(Versions), DisableDiscoveryEnumeration = true)]
    public async Task Random_requests_through_etcd_leave_the_same_keys_and_users_on_all_members(string version)
    {
        await using ProcessCluster cluster = await StartAsync(RealEtcd.All[Version.Parse(version)]);
        await cluster.RunAsync(async () =>
        {
            await ClusterVersion.BecomesAsync(cluster.Members[1].Process, Version.Parse(version).ToString(2) + ".0");
            var calls = new RandomCalls(cluster, cluster.Members[1], seed: 1) { Through = cluster.Members[0] };
            await calls.AddUsersAsync();
            for (int round = 0; round < 2 * Subject.Rounds; round++)
            {
                await cluster.MoveLeaderAsync(cluster.Members[round % 2]);
                await calls.RunAsync(300);
                Assert.Equal(await UsersAsync(cluster.Members[0]), await UsersAsync(cluster.Members[1]));
                await cluster.EqualAsync();
            }

            Assert.True(calls.Refusals is { Denied: > 10, InAlarm: > 10 }, $"too few refusals: {calls.Refusals}");
        });
    }

    [ExtendedFact]
    public async Task Root_promotes_a_learner_through_netcd_while_etcd_leads()
    {
        await using ProcessCluster cluster = await StartAsync(RealEtcd.All[RealEtcd.All.Keys.Max()!]);
        await cluster.RunAsync(async () =>
        {
            ClusterMember follower = cluster.Members[1];
            ClusterMember learner = await cluster.AddAsync(Subject.Kind, isLearner: true);
            await learner.StatusAsync();
            await cluster.MoveLeaderAsync(cluster.Members[0]);
            await new RandomCalls(cluster, follower, seed: 0).AddUsersAsync();
            await follower.CallAsync("Auth/AuthEnable", new AuthEnableRequest(), AuthEnableResponse.Parser);
            var root = new AuthenticateRequest { Name = "root", Password = "root" };
            string token = (await follower.CallAsync("Auth/Authenticate", root, AuthenticateResponse.Parser)).Token;

            var promoted = await Poll.UntilAsync<MemberPromoteResponse>("the promotion", ProcessCluster.Patience,
                async () => await follower.Channel.UnaryAsync(
                    "/etcdserverpb.Cluster/MemberPromote",
                    new MemberPromoteRequest { ID = learner.Id },
                    MemberPromoteResponse.Parser,
                    new RpcCallOptions { Metadata = [new("token", token)] }));
            Assert.False(promoted.Members.Single(member => member.ID == learner.Id).IsLearner);
        });
    }

    [ExtendedFact]
    public async Task Doctor_shows_a_downgrade_until_it_is_canceled()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(
            new ClusterOptions { Kinds = [NetcdServer.Tools], EmulatedVersion = "3.7" });
        EtcdProcess server = cluster.Members[0].Process;
        await ClusterVersion.BecomesAsync(server, "3.7.0");
        Run("downgrade", "enable", "3.6");
        Assert.Contains("The downgrade to 3.6 is not finished", Run("doctor"), StringComparison.Ordinal);
        Run("downgrade", "cancel");
        Assert.DoesNotContain("downgrade", Run("doctor"), StringComparison.Ordinal);

        string Run(params string[] arguments) => OwnCtl.RunHere(arguments, null, server.Endpoint, "3").StdoutText;
    }

    private static async Task<ProcessCluster> StartAsync(Toolset upstream)
    {
        Version version = Version.Parse(upstream.Name);
        return await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = [upstream, Subject.Kind],
            EmulatedVersion = $"3.{Math.Max(5, version.Minor)}",
            Arguments = static _ => ["--bcrypt-cost=4", "--strict-reconfig-check=false"],
        });
    }

    /// <summary>Describes the users and roles. A member responds to these requests from its own state.</summary>
    private static async Task<string> UsersAsync(ClusterMember member)
    {
        var text = new StringBuilder();
        var users = await member.CallAsync("Auth/UserList", new AuthUserListRequest(), AuthUserListResponse.Parser);
        foreach (string name in users.Users.Order(StringComparer.Ordinal))
        {
            var user = new AuthUserGetRequest { Name = name };
            text.Append(name).Append((await member.CallAsync("Auth/UserGet", user, AuthUserGetResponse.Parser)).Roles);
        }

        var role = await member.CallAsync(
            "Auth/RoleGet", new AuthRoleGetRequest { Role = "one" }, AuthRoleGetResponse.Parser);
        return text.Append(role.Perm).ToString();
    }
}
