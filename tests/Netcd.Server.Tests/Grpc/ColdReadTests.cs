using System.Buffers;
using System.Text;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.State.Quotas;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Grpc;

/// <summary>Checks that a call which needs an uncached page delays no other call, even on its own connection.</summary>
public sealed class ColdReadTests : IAsyncLifetime
{
    private static readonly ByteString Small = ByteString.CopyFromUtf8("cold/small");
    private static readonly ByteString Large = ByteString.CopyFromUtf8("cold/large");
    private static readonly ByteString Cached = ByteString.CopyFromUtf8("cached");
    private static readonly RangeRequest All = new()
    {
        Key = ByteString.CopyFromUtf8("cold/"),
        RangeEnd = ByteString.CopyFromUtf8("cold0"),
    };

    private readonly ColdDisk _disk = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(EtcdRelease.Parse("3.5")!, disk: _disk);
        await PutAsync(Small, ColdDisk.Marker);
        await PutAsync(Large, new string('x', 300_000) + ColdDisk.Marker);

        // These keep the cached key on another page.
        for (int i = 0; i < 8; i++)
        {
            await PutAsync(ByteString.CopyFromUtf8($"other{i}"), new string('x', 3000));
        }

        await PutAsync(Cached, "value");

        // A hash commits the write buffer to the file.
        await CallAsync("Maintenance/Hash", new HashRequest());
        _disk.Evict();
        _server.Member.Backend.ForgetVerifiedPages();
    }

    public async Task DisposeAsync()
    {
        _disk.Respond();
        await _server.DisposeAsync();
    }

    [Theory]
    [InlineData("key")]
    [InlineData("large value")]
    [InlineData("prefix")]
    [InlineData("sorted")]
    [InlineData("transaction")]
    [InlineData("stream")]
    [InlineData("history")]
    [InlineData("previous value of a put")]
    public async Task A_cached_key_is_served_while_another_call_waits_for_the_disk(string kind)
    {
        var byValue = new RangeRequest(All) { SortTarget = RangeRequest.Types.SortTarget.Value };
        var history = new WatchRequest { CreateRequest = new() { Key = Small, StartRevision = 1 } };
        Task<byte[]> cold = kind switch
        {
            "key" => CallAsync("KV/Range", new RangeRequest { Key = Small }),
            "large value" => CallAsync("KV/Range", new RangeRequest { Key = Large }),
            "prefix" => CallAsync("KV/Range", All),
            "sorted" => CallAsync("KV/Range", byValue),
            "transaction" => CallAsync("KV/Txn", new TxnRequest { Success = { new RequestOp { RequestRange = All } } }),
            "stream" => ReadMarkedAsync("KV/RangeStream", All),
            "history" => ReadMarkedAsync("Watch/Watch", history),
            _ => CallAsync("KV/Put", new PutRequest { Key = Small, PrevKv = true }),
        };

        await AssertOthersAreServedAsync(cold);

        Assert.Contains(ColdDisk.Marker, Encoding.Latin1.GetString(await cold), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_put_is_answered_while_a_watch_waits_for_the_previous_value()
    {
        await using RpcClientStream watch = _server.Channel.OpenStream("/etcdserverpb.Watch/Watch");
        await watch.WriteAsync(new WatchRequest { CreateRequest = new() { Key = Small, PrevKv = true } });
        await watch.ReadAsync();
        Task<byte[]> cold = ReadMarkedAsync(watch);

        await Soon.Async(PutAsync(Small, "new"));
        await AssertOthersAreServedAsync(cold);

        Assert.Equal(ColdDisk.Marker, WatchResponse.Parser.ParseFrom(await cold).Events[0].PrevKv.Value.ToStringUtf8());
    }

    [Fact]
    public async Task A_watch_that_is_answered_on_the_socket_thread_reads_previous_values_elsewhere()
    {
        // The event must come between the answers to many requests, which the socket thread writes itself.
        await using RpcClientStream watch = _server.Channel.OpenStream("/etcdserverpb.Watch/Watch");
        await watch.WriteAsync(new WatchRequest { CreateRequest = new() { Key = Small, PrevKv = true } });
        await watch.ReadAsync();
        Task<byte[]> cold = ReadMarkedAsync(watch);
        ReadOnlyMemory<byte> progress = new WatchRequest { ProgressRequest = new() }.ToByteArray();

        Task asking = watch.WriteAsync([.. Enumerable.Repeat(progress, 5000)]).AsTask();
        await Soon.Async(PutAsync(Small, "new"));
        await AssertOthersAreServedAsync(cold);

        Assert.Equal(ColdDisk.Marker, WatchResponse.Parser.ParseFrom(await cold).Events[0].PrevKv.Value.ToStringUtf8());
        await Soon.Async(asking);
    }

    [Fact]
    public async Task A_quota_reads_the_old_value_on_another_thread()
    {
        _server.Member.Kv.Quotas.SetRules([new QuotaRule(IsUser: false, "cold/", null, null, WriteRate: 1 << 20)]);

        Task<byte[]> cold = PutAsync(Small, new string('y', 5000));
        await AssertOthersAreServedAsync(cold);

        Assert.Equal(5000, (await GetAsync(Small)).Length);
    }

    [Fact]
    public async Task Reads_wait_for_the_disk_concurrently_up_to_a_limit_and_are_counted_once()
    {
        Task<string[]> cold = Task.WhenAll(Enumerable.Range(0, 80).Select(_ => GetAsync(Small)));
        await Soon.TrueAsync(() => _disk.Reads == 64);
        await AssertOthersAreServedAsync(cold);

        Assert.All(await cold, static value => Assert.Equal(ColdDisk.Marker, value));
        Assert.Equal(64, _disk.Reads);
        Assert.Contains("\netcd_mvcc_range_total 81\n", MetricsText.Of(_server.Metrics), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_page_that_cannot_be_loaded_is_reported_as_damage()
    {
        _disk.Fails = true;

        RpcException error = await Assert.ThrowsAsync<RpcException>(() => GetAsync(Small));

        Assert.Contains("corrupt", error.Message, StringComparison.Ordinal);
        Assert.Equal("value", await GetAsync(Cached));
        Assert.Equal(0, _disk.Faults);
    }

    private static async Task<byte[]> ReadMarkedAsync(RpcClientStream call)
    {
        while (await call.ReadAsync() is { IsEnd: false } message)
        {
            byte[] bytes = message.Payload.ToArray();
            if (Encoding.Latin1.GetString(bytes).Contains(ColdDisk.Marker, StringComparison.Ordinal))
            {
                return bytes;
            }
        }

        return [];
    }

    private async Task<byte[]> ReadMarkedAsync(string method, IMessage request)
    {
        await using RpcClientStream call = _server.Channel.OpenStream("/etcdserverpb." + method);
        await call.WriteAsync(request);
        call.CompleteWrites();
        return await ReadMarkedAsync(call);
    }

    private async Task AssertOthersAreServedAsync(Task cold)
    {
        await Soon.TrueAsync(() => _disk.Reads + _disk.Faults > 0);
        Assert.Equal("value", await Soon.Async(GetAsync(Cached)));
        Assert.False(cold.IsCompleted);
        _disk.Respond();
        await Soon.Async(cold);
        Assert.Equal(0, _disk.Faults);
    }

    private async Task<string> GetAsync(ByteString key) => RangeResponse.Parser
        .ParseFrom(await CallAsync("KV/Range", new RangeRequest { Key = key, Serializable = true }))
        .Kvs[0].Value.ToStringUtf8();

    private Task<byte[]> PutAsync(ByteString key, string value) =>
        CallAsync("KV/Put", new PutRequest { Key = key, Value = ByteString.CopyFromUtf8(value) });

    private Task<byte[]> CallAsync(string method, IMessage request) =>
        _server.Channel.UnaryAsync("/etcdserverpb." + method, request.ToByteArray()).AsTask();
}
