using Netcd.Client;
using Netcd.Interop.Tests.Classic;
using Netcd.Interop.Tests.Differential;
using Netcd.Protocol.Lock;
using Netcd.Rpc;
using Netcd.Rpc.Client;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Locks;

public sealed class LockServiceTests
{
    // The requests of both methods begin with the name and the lease.
    private static readonly string[] Methods = ["/v3lockpb.Lock/Lock", "/v3electionpb.Election/Campaign"];

    public static TheoryData<string> EachMethod => [.. Methods];

    [ExtendedTheory]
    [MemberData(nameof(EachMethod))]
    public async Task A_waiter_fails_as_soon_as_its_lease_ends_or_its_key_is_replaced(string method)
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new() { Kinds = [NetcdServer.Tools] });
        ClusterMember member = cluster.Members[0];
        await using var client = new EtcdClient(member.Process.Endpoint);
        using var script = new CoordinationScript(member.Process);
        await script.GrantAsync(1, 2, 3);
        await ContendAsync(member, method, 1);
        Task revoked = ContendAsync(member, method, 2);
        Task replaced = ContendAsync(member, method, 3);
        await script.WaitForKeysAsync("job/", 3);

        await script.RevokeAsync(2);
        await client.DeleteAsync("job/3");
        await client.Kv.PutAsync("job/3", "", 3);

        Assert.EndsWith("session is expired", (await Assert.ThrowsAsync<RpcException>(() => revoked)).Message);
        Assert.EndsWith("session is expired", (await Assert.ThrowsAsync<RpcException>(() => replaced)).Message);
    }

    [ExtendedFact]
    public async Task A_member_that_is_cut_off_confirms_no_holder_and_withdraws_only_abandoned_keys()
    {
        Toolset kind = NetcdServer.Tools;
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(
            new() { Kinds = [kind, kind, kind], HasRelays = true, Arguments = static _ => ["--enable-v2"] });
        ClusterMember leader = await cluster.LeaderAsync();
        ClusterMember alone = cluster.Members.First(member => member != leader);
        await using var client = new EtcdClient(leader.Process.Endpoint);
        using var script = new CoordinationScript(alone.Process);
        (string Method, string Path)[] modules =
        [
            ("PUT", "/mod/v2/leader/a?ttl=600&name=one"), ("POST", "/mod/v2/lock/b?ttl=600&value=one"),
            ("GET", "/mod/v2/leader/a"),
        ];
        Assert.All(await AskModulesAsync(), static answer => Assert.Equal(200, answer.Status));
        await script.GrantAsync(1, 2, 3);
        await ContendAsync(leader, Methods[0], 1);
        Task retried = ContendAsync(alone, Methods[0], 2);
        await script.WaitForKeysAsync("job/", 2);
        Task abandoned = ContendAsync(alone, Methods[1], 3);
        await script.WaitForKeysAsync("job/", 3);

        cluster.Network.Isolate(alone.Name);

        Assert.All(await AskModulesAsync(), static answer => Assert.Equal(500, answer.Status));
        Assert.Equal("etcdserver: no leader", (await Assert.ThrowsAsync<RpcException>(() => retried)).Message);
        Assert.Equal("etcdserver: no leader", (await Assert.ThrowsAsync<RpcException>(() => abandoned)).Message);
        await client.Leases.RevokeAsync(1);
        await ContendAsync(leader, Methods[0], 2);
        cluster.Network.Heal();
        await Poll.UntilAsync(
            "the withdrawal", ProcessCluster.Patience, async () => await client.GetAsync("job/3") is null);
        Assert.NotNull(await client.GetAsync("job/2"));

        Task<RawAnswer[]> AskModulesAsync() => Task.WhenAll(
            modules.Select(call => RawHttp.AskAsync(alone.Process.Endpoint, call.Method, call.Path, [], "")));
    }

    private static async Task ContendAsync(ClusterMember member, string method, long lease) =>
        await member.Channel.UnaryAsync(
            method,
            new LockRequest { Name = CoordinationScript.Text("job"), Lease = lease },
            LockResponse.Parser,
            new RpcCallOptions { Metadata = [new("hasleader", "true")], Timeout = ProcessCluster.Patience });
}
