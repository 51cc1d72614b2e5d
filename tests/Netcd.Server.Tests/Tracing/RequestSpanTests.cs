using System.Diagnostics;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;
using Netcd.Server.Tests.Support;

namespace Netcd.Server.Tests.Tracing;

/// <summary>Spans inside of calls, as etcd 3.7.1 sends them to its collector.</summary>
[Collection(nameof(TracingTests))]
public sealed class RequestSpanTests
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("a");
    private static readonly ByteString End = ByteString.CopyFromUtf8("z");

    [Fact]
    public async Task Each_request_has_a_span_below_that_of_its_call()
    {
        Activity[] spans = await RecordAsync(EtcdRelease.V37, async channel =>
        {
            await CallAsync(channel, "KV/Put", new PutRequest { Key = Key, Value = End }, PutResponse.Parser);
            await CallAsync(channel, "KV/Range", new RangeRequest { Key = Key, RangeEnd = End, Limit = 5, KeysOnly = true }, RangeResponse.Parser);
            await CallAsync(channel, "Lease/LeaseGrant", new LeaseGrantRequest { TTL = 100 }, LeaseGrantResponse.Parser);
            await CallAsync(channel, "KV/Txn", TxnOf(new RequestOp { RequestPut = new PutRequest { Key = Key } }, new RequestOp { RequestRange = new RangeRequest { Key = End } }), TxnResponse.Parser);
            await CallAsync(channel, "KV/Txn", TxnOf(new RequestOp { RequestRange = new RangeRequest { Key = Key } }), TxnResponse.Parser);
            await CallAsync(channel, "KV/DeleteRange", new DeleteRangeRequest { Key = Key }, DeleteRangeResponse.Parser);
            await CallAsync(channel, "KV/Compact", new CompactionRequest { Revision = 2 }, CompactionResponse.Parser);
            await WatchAsync(channel);
        });

        string lease = $"{Assert.Single(spans, static s => s.DisplayName == "lease_grant").GetTagItem("id")}";
        Assert.NotEqual("0", lease);
        Assert.Equal(
            [
                "compact is_physical=false rev=2",
                "delete_range range_begin=a range_end=",
                $"lease_grant id={lease} ttl=100",
                "put key=a",
                "range range_begin=a range_end=z rev=0 limit=5 count_only=false keys_only=true",
                "txn compare_first_key=a success_first_key=a success_first_type=put success_first_lease=0 compare_len=1 success_len=2 failure_len=0 read_only=false",
                "txn compare_first_key=a success_first_key=a success_first_type=range success_first_lease=-1 compare_len=1 success_len=1 failure_len=0 read_only=true",
                "watch key=a range_end= start_rev=0 progress_notify=false prev_kv=true fragment=false",
            ],
            spans.Where(static s => s.Kind == ActivityKind.Internal).Select(TextOf).Order(StringComparer.Ordinal));
        Assert.All(spans.Where(static s => s.Kind == ActivityKind.Internal), span =>
        {
            Activity call = Assert.Single(spans, s => s.SpanId == span.ParentSpanId);
            Assert.Equal((call.TraceId, ActivityKind.Server), (span.TraceId, call.Kind));
            Assert.True(span.StartTimeUtc + span.Duration <= call.StartTimeUtc + call.Duration);
        });
    }

    [Theory]
    [InlineData("3.5", "etcdserverpb.KV/Range rpc.system=grpc rpc.service=etcdserverpb.KV rpc.method=Range rpc.grpc.status_code=11 network.peer.address=127.0.0.1 network.peer.port=*")]
    [InlineData("3.6", "etcdserverpb.KV/Range rpc.system=grpc rpc.service=etcdserverpb.KV rpc.method=Range rpc.grpc.status_code=11 net.sock.peer.addr=127.0.0.1 net.sock.peer.port=*")]
    [InlineData("3.7", "etcdserverpb.KV/Range rpc.method=etcdserverpb.KV/Range rpc.system.name=grpc server.address=127.0.0.1 server.port=* rpc.response.status_code=OUT_OF_RANGE")]
    public async Task Calls_are_described_in_the_words_of_the_release(string line, string expected)
    {
        Activity[] spans = await RecordAsync(EtcdRelease.Parse(line)!, static channel =>
            Assert.ThrowsAsync<RpcException>(() => CallAsync(channel, "KV/Range", new RangeRequest { Key = Key, Revision = 99 }, RangeResponse.Parser)));
        Activity call = Assert.Single(spans, static s => s.Kind == ActivityKind.Server);
        Assert.Equal(expected, TextOf(call));
        Assert.Equal(line == "3.7" ? 2 : 1, spans.Length);
    }

    private static TxnRequest TxnOf(params RequestOp[] operations) => new() { Compare = { new Compare { Key = Key } }, Success = { operations } };

    private static async Task WatchAsync(RpcChannel channel)
    {
        await using RpcClientStream<WatchRequest, WatchResponse> watch = channel.OpenStream<WatchRequest, WatchResponse>("/etcdserverpb.Watch/Watch", WatchResponse.Parser, new RpcCallOptions());
        await watch.WriteAsync(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key, PrevKv = true } });
        long id = (await watch.ReadAsync())!.WatchId;
        await watch.WriteAsync(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = id } });
        Assert.True((await watch.ReadAsync())!.Canceled);
    }

    private static string TextOf(Activity span) =>
        string.Join(' ', span.TagObjects.Select(static a => $"{a.Key}={TextOf(a)}").Prepend(span.DisplayName));

    private static string TextOf(KeyValuePair<string, object?> attribute) => attribute.Value switch
    {
        _ when attribute.Key.EndsWith(".port", StringComparison.Ordinal) => "*",
        bool value => value ? "true" : "false",
        var value => $"{value}",
    };

    private static async Task CallAsync<TRequest, TResponse>(RpcChannel channel, string method, TRequest request, MessageParser<TResponse> parser)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        await channel.UnaryAsync("/etcdserverpb." + method, request, parser);

    /// <summary>All spans of a server that runs only for some calls.</summary>
    private static Task<Activity[]> RecordAsync(EtcdRelease release, Func<RpcChannel, Task> work) =>
        TracingTests.RecordAsync(async () =>
        {
            await using RunningServer server = await RunningServer.StartAsync(release, static o => o with
            {
                Monitoring = o.Monitoring with { EnableTracing = true, TracingSamplesPerMillion = 1_000_000 },
            });
            await work(server.Channel);
        });
}
