using Google.Protobuf;
using Netcd.Client;
using Netcd.Core.Membership;
using Netcd.Etcd.Proxies.Grpc;
using Netcd.Protocol.Election;
using Netcd.Protocol.Lock;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;
using Netcd.Server.Tests.Support;
using static Google.Protobuf.ByteString;

namespace Netcd.Server.Tests.Access;

public sealed class ProxyAccessTests : IAsyncLifetime
{
    private const string Election = "/v3electionpb.Election/";

    private RunningServer _server = null!;
    private GrpcProxy _proxy = null!;
    private RpcChannel _red = null!;
    private EtcdClient _direct = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(EtcdRelease.Newest);
        _proxy = await _server.StartProxyAsync("red/");
        _red = new RpcChannel(_proxy.Address!);
        _direct = AccessSetup.Connect(_server.Endpoint());
        await _direct.Leases.GrantAsync(600, 7);
    }

    public async Task DisposeAsync()
    {
        _red.Dispose();
        await _direct.DisposeAsync();
        await _proxy.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_serializable_read_sees_a_write_that_bypassed_the_proxy()
    {
        var read = new RangeRequest { Key = CopyFromUtf8("k"), Serializable = true };
        foreach (string value in (string[])["first", "second"])
        {
            await _direct.PutAsync("red/k", value);

            RangeResponse found = await CallAsync("/etcdserverpb.KV/Range", read, RangeResponse.Parser);

            Assert.Equal(value, found.Kvs.Single().Value.ToStringUtf8());
        }
    }

    [Fact]
    public async Task A_lock_stays_in_the_namespace()
    {
        await _direct.PutAsync("deploy/7", "of another namespace");

        LockResponse held = await CallAsync(
            "/v3lockpb.Lock/Lock", new LockRequest { Name = CopyFromUtf8("deploy"), Lease = 7 }, LockResponse.Parser);
        Assert.Equal(("deploy/7", "deploy/7 red/deploy/7"), (held.Key.ToStringUtf8(), await KeysAsync()));

        await CallAsync("/v3lockpb.Lock/Unlock", new UnlockRequest { Key = held.Key }, UnlockResponse.Parser);
        Assert.Equal("deploy/7", await KeysAsync());
    }

    [Fact]
    public async Task An_election_stays_in_the_namespace()
    {
        await _direct.PutAsync("primary/1", "of another namespace");
        var question = new LeaderRequest { Name = CopyFromUtf8("primary") };
        RpcException none = await Assert.ThrowsAsync<RpcException>(
            () => CallAsync(Election + "Leader", question, LeaderResponse.Parser));
        Assert.Equal("election: no leader", none.Status.Message);

        LeaderKey own = (await CallAsync(
            Election + "Campaign", new CampaignRequest { Name = question.Name, Lease = 7 }, CampaignResponse.Parser))
            .Leader;
        var proclaim = new ProclaimRequest { Leader = own, Value = CopyFromUtf8("host") };
        await CallAsync(Election + "Proclaim", proclaim, ProclaimResponse.Parser);
        LeaderResponse leader = await CallAsync(Election + "Leader", question, LeaderResponse.Parser);
        await using RpcClientStream<LeaderRequest, LeaderResponse> observed =
            _red.OpenStream<LeaderRequest, LeaderResponse>(Election + "Observe", LeaderResponse.Parser);
        await observed.WriteAsync(question);
        observed.CompleteWrites();

        Assert.Equal((question.Name, "primary/7"), (own.Name, own.Key.ToStringUtf8()));
        Assert.Equal((own.Key, proclaim.Value), (leader.Kv.Key, leader.Kv.Value));
        Assert.Equal(leader.Kv, (await observed.ReadAsync())!.Kv);
        await CallAsync(Election + "Resign", new ResignRequest { Leader = own }, ResignResponse.Parser);
        Assert.Equal("primary/1", await KeysAsync());
    }

    private async Task<T> CallAsync<T>(string path, IMessage request, MessageParser<T> parser)
        where T : IMessage<T> => parser.ParseFrom(await _red.UnaryAsync(path, request.ToByteArray()));

    private async Task<string> KeysAsync()
    {
        RangeResponse all = await _direct.Kv.GetAsync(new RangeRequest { Key = CopyFrom(0), RangeEnd = CopyFrom(0) });
        return string.Join(' ', all.Kvs.Select(static pair => pair.Key.ToStringUtf8()));
    }
}
