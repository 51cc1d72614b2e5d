using System.Text.Json;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Grpc;

/// <summary>Checks what a running member holds for the responses that it sends.</summary>
public sealed class LargeResponseTests : IAsyncLifetime
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("key");

    private RunningServer _server = null!;

    public async Task InitializeAsync() => _server = await RunningServer.StartAsync(
        EtcdRelease.Parse("3.5")!, options => options with { V2 = options.V2 with { Enable = true } });

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task Long_lease_lists_wait_for_memory_and_short_ones_do_not()
    {
        const int count = 5000;
        await Task.WhenAll(Enumerable.Range(1, count).Select(id =>
            CallAsync("Lease/LeaseGrant", new LeaseGrantRequest { ID = id, TTL = 3600 })));
        await Task.WhenAll(Enumerable.Range(0, count).Select(i =>
            CallAsync("KV/Put", new PutRequest { Key = ByteString.CopyFromUtf8($"{i}"), Lease = 1 })));
        ResourcePool pool = _server.Scheduler.Responses;
        Task<byte[]> keys, leases;
        using (await pool.ReserveAsync(default, new Flow("other", "", ""), long.MaxValue / 2))
        using (await pool.ReserveAsync(default, new Flow("takes the spare part", "", ""), pool.Capacity / 4))
        {
            keys = CallAsync("Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = 1, Keys = true });
            leases = CallAsync("Lease/LeaseLeases", new LeaseLeasesRequest());
            await Soon.TrueAsync(() => pool.Waiting == 2);
            await CallAsync("Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = 2, Keys = true });
        }

        LeaseTimeToLiveResponse lease = LeaseTimeToLiveResponse.Parser.ParseFrom(await keys);
        LeaseLeasesResponse all = LeaseLeasesResponse.Parser.ParseFrom(await leases);
        Assert.Equal((1, 3600, count), (lease.ID, lease.GrantedTTL, lease.Keys.Distinct().Count()));
        Assert.Equal(count, all.Leases.Count);
        Assert.Equal((count + 1, count + 1), (lease.Header.Revision, all.Header.Revision));
        await Soon.TrueAsync(() => pool.Used == 0);
    }

    [Fact]
    public async Task Range_stream_has_small_parts_except_for_a_large_pair()
    {
        for (int i = 0; i < 40; i++)
        {
            ByteString value = ByteString.CopyFrom(new byte[i is 20 or 39 ? 300_000 : 10_000]);
            await CallAsync("KV/Put", new PutRequest { Key = ByteString.CopyFromUtf8($"key{i:d2}"), Value = value });
        }

        var request = new RangeRequest { Key = Key, RangeEnd = ByteString.CopyFrom(0) };
        await using RpcClientStream call = _server.Channel.OpenStream("/etcdserverpb.KV/RangeStream");
        await call.WriteAsync(request);
        call.CompleteWrites();
        var merged = new RangeResponse();
        while (await call.ReadAsync() is { IsEnd: false } message)
        {
            RangeResponse part = RangeStreamResponse.Parser.ParseFrom(message.Payload).RangeResponse;
            Assert.InRange(part.Kvs.Count, 1, message.Payload.Length > 65_000 ? 1 : 6);
            merged.MergeFrom(part);
        }

        Assert.Equal(RangeResponse.Parser.ParseFrom(await CallAsync("KV/Range", request)), merged);
    }

    [Fact]
    public async Task Large_v2_responses_are_sent_as_they_are_encoded()
    {
        // The steps end at various places within these characters.
        string value = string.Concat(Enumerable.Repeat("a\"<é😀\n", 5000));
        foreach (string key in new[] { "d/a/x", "d/a/y", "d/b", "d/_hidden" })
        {
            using var form = new FormUrlEncodedContent([new("value", value)]);
            (await _server.Http.PutAsync("/v2/keys/" + key, form)).EnsureSuccessStatusCode();
        }

        JsonElement nodes = (await GetAsync("d?recursive=true", isChunked: true)).GetProperty("nodes");
        Assert.Equal(["/d/a", "/d/b"], nodes.EnumerateArray().Select(node => node.GetProperty("key").GetString()));
        Assert.Equal(value, nodes[0].GetProperty("nodes")[1].GetProperty("value").GetString());
        Assert.Equal(value, (await GetAsync("d/b", isChunked: true)).GetProperty("value").GetString());
        Assert.Equal(1, (await GetAsync("", isChunked: false)).GetProperty("nodes").GetArrayLength());

        async Task<JsonElement> GetAsync(string path, bool isChunked)
        {
            using HttpResponseMessage response = await _server.Http.GetAsync("/v2/keys/" + path);
            Assert.Equal(isChunked, response.Headers.TransferEncodingChunked == true);
            return JsonElement.Parse(await response.Content.ReadAsStringAsync()).GetProperty("node");
        }
    }

    [Fact]
    public async Task Idle_watch_stream_ends_when_its_client_leaves_after_a_half_close()
    {
        await using (RpcClientStream watch = _server.Channel.OpenStream("/etcdserverpb.Watch/Watch"))
        {
            await watch.WriteAsync(new WatchRequest { CreateRequest = new() { Key = Key } });
            watch.CompleteWrites();
            await watch.ReadAsync();
            await CallAsync("KV/Put", new PutRequest { Key = Key });
            Assert.Single(WatchResponse.Parser.ParseFrom((await watch.ReadAsync()).Payload).Events);
            Assert.Equal(1, Streams());
        }

        await Soon.TrueAsync(() => Streams() == 0);

        double Streams() => ((Func<double>)_server.Metrics.Families
            .Single(family => family.Name == "etcd_debugging_mvcc_watch_stream_total").Series()[0].Value)();
    }

    private Task<byte[]> CallAsync(string method, IMessage request) =>
        _server.Channel.UnaryAsync("/etcdserverpb." + method, request.ToByteArray()).AsTask();
}
