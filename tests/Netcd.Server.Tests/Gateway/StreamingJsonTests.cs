using System.Buffers;
using System.Text;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.Rpc.Server;
using Netcd.Server.Calls;
using Netcd.Server.Gateway;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Gateway;

public sealed class StreamingJsonTests : IAsyncLifetime
{
    private const string Range = "/etcdserverpb.KV/Range";

    private static readonly RangeRequest All =
        new() { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };

    private static readonly Flow Lister = new("lister", "", "");

    // The reserved part of the pool at each part of the response.
    private readonly List<long> _reserved = [];
    private RunningServer _server = null!;

    private ResourcePool Pool => _server.Scheduler.Conversions;

    public async Task InitializeAsync() => _server = await RunningServer.StartAsync(EtcdRelease.Parse("3.5")!);

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task Large_value_is_converted_in_small_parts()
    {
        await FillAsync(1, 1_000_001);

        Assert.InRange(await ConvertAndCompareAsync(), 1, 64 << 10);
    }

    [Theory]
    [InlineData(1500, true)]
    [InlineData(5000, false)]
    public async Task List_is_converted_in_the_cpu_queue_unless_it_has_a_turn_of_its_own(int keys, bool usesCpuQueue)
    {
        await FillAsync(keys, 0);

        Assert.InRange(await ConvertAndCompareAsync(), 1, 16 << 10);

        Assert.Equal(usesCpuQueue, _server.Scheduler.Totals.Ranked().Any(total => total.Key == Lister));
        Assert.All(_reserved, amount => Assert.Equal(usesCpuQueue, amount == 0));
        Assert.Equal(0, Pool.Used);
    }

    [Theory]
    [InlineData("range", """{"key":"AA==","range_end":"AA=="}""")]
    [InlineData("txn", """{"success":[{"request_range":{"key":"AA==","range_end":"AA=="}}]}""")]
    public async Task Large_read_is_held_back_while_the_gateway_is_busy_and_can_be_refused(string method, string json)
    {
        await FillAsync(500, 1000);
        using ResourcePool.Reservation full = await Pool.ReserveAsync(default, Lister, Pool.Capacity);
        using ResourcePool.Reservation spare = await Pool.ReserveAsync(default, new("", "", ""), Pool.Capacity / 4);
        Task<string> served = PostAsync();
        await Soon.TrueAsync(() => Pool.Waiting == 1);
        Task<string> refused = PostAsync();
        await Soon.TrueAsync(() => Pool.Waiting == 2);

        await Soon.Async(_server.Channel.UnaryAsync(Range, All.ToByteArray()).AsTask());
        Assert.True(Pool.TryRefuse("127.0.0.1"));
        full.Dispose();

        Assert.Contains("etcdserver: too many requests", await Soon.Async(refused));
        Assert.Contains("\"count\":\"500\"", await Soon.Async(served));
        Assert.Equal(Pool.Capacity / 4, Pool.Used);

        async Task<string> PostAsync()
        {
            using var body = new StringContent(json);
            using HttpResponseMessage response = await _server.Http.PostAsync("/v3/kv/" + method, body);
            return await response.Content.ReadAsStringAsync();
        }
    }

    [Theory]
    [InlineData("range", """{"key":"AA==","range_end":"AA==","sort_target":"MOD","sort_order":"DESCEND","limit":1}""")]
    [InlineData("txn", """{"success":[{"request_delete_range":{"key":"AA==","range_end":"AA==","prev_kv":true}}]}""")]
    public async Task Small_response_or_that_of_a_write_needs_no_turn(string method, string json)
    {
        await FillAsync(500, 1000);
        using ResourcePool.Reservation full = await Pool.ReserveAsync(default, Lister, Pool.Capacity);
        using ResourcePool.Reservation spare = await Pool.ReserveAsync(default, new("", "", ""), Pool.Capacity / 4);
        using var body = new StringContent(json);

        using HttpResponseMessage response = await Soon.Async(_server.Http.PostAsync("/v3/kv/" + method, body));

        Assert.Contains(":\"500\"", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Client_that_does_not_read_loses_its_turn()
    {
        await FillAsync(500, 1000);
        var reads = new TaskCompletionSource();

        Task converted = ConvertAndCompareAsync(reads.Task);

        await Soon.TrueAsync(() => _reserved.Count > 0 && Pool.Used == 0);
        reads.SetResult();
        await Soon.Async(converted);
        Assert.NotEqual(0, _reserved[0]);
    }

    [Fact]
    public async Task Huge_response_loses_its_turn_before_its_end()
    {
        await FillAsync(14, 1_000_000);

        await ConvertAndCompareAsync();

        Assert.Equal([RequestScheduler.LargestConversion, 0], _reserved.Distinct());
    }

    [Fact]
    public async Task Turn_that_is_granted_after_the_gateway_has_ended_it_is_released()
    {
        await FillAsync(500, 1000);
        List<KeyValuePair<string, string>> metadata = [];
        new JsonTurn(metadata).Dispose();

        await _server.Channel.UnaryAsync(Range, All.ToByteArray(), new RpcCallOptions { Metadata = metadata });

        Assert.Equal(0, Pool.Used);
    }

    private async Task FillAsync(int keys, int size)
    {
        byte[] value = new byte[size];
        new Random(1).NextBytes(value);
        await Task.WhenAll(Enumerable.Range(0, keys)
            .Select(i => new PutRequest { Key = ByteString.CopyFromUtf8($"k{i}"), Value = ByteString.CopyFrom(value) })
            .Select(put => _server.Channel.UnaryAsync("/etcdserverpb.KV/Put", put.ToByteArray()).AsTask()));
    }

    /// <summary>Lists all keys as JSON, checks the result, and returns the size of the buffer that it needed.</summary>
    private async Task<int> ConvertAndCompareAsync(Task? reads = null)
    {
        List<KeyValuePair<string, string>> metadata = [];
        using var turn = new JsonTurn(metadata);
        using LocalCall call = _server.Gateway.Open(Range, new() { Metadata = metadata });
        await call.WriteAsync(All.ToByteArray(), isLast: true);
        var json = new ArrayBufferWriter<byte>();
        var peer = new RecordingPeer(() => _reserved.Add(Pool.Used), reads ?? Task.CompletedTask);

        int size = Assert.NotNull(await call.BeginMessageAsync());
        await new StreamingJson(call, json, peer, _server.Scheduler.Work, Lister, turn)
            .WriteAsync(RangeResponse.Descriptor, size);

        string text = Encoding.UTF8.GetString([.. peer.Parts.WrittenSpan, .. json.WrittenSpan]);
        byte[] expected = await _server.Channel.UnaryAsync(Range, All.ToByteArray());
        Assert.Equal(expected, RangeResponse.Parser.ParseJson(text).ToByteArray());
        return json.Capacity;
    }

    private sealed class RecordingPeer(Action onPart, Task reads) : IGatewayPeer
    {
        public ArrayBufferWriter<byte> Parts { get; } = new();

        public CancellationToken Aborted => default;

        public ValueTask WritePartAsync(ReadOnlyMemory<byte> json)
        {
            Parts.Write(json.Span);
            onPart();
            return new ValueTask(reads);
        }

        public ValueTask<byte[]?> ReadAsync(CancellationToken cancellation) => throw new NotSupportedException();

        public void Abort() => throw new NotSupportedException();

        public ValueTask WriteAnswerAsync(ReadOnlyMemory<byte> json) => throw new NotSupportedException();

        public ValueTask WriteLineAsync(ReadOnlyMemory<byte> json) => throw new NotSupportedException();

        public ValueTask WriteErrorAsync(int status, string? challenge, ReadOnlyMemory<byte> json) =>
            throw new NotSupportedException();

        public ValueTask WriteErrorLineAsync(int status, ReadOnlyMemory<byte> json) =>
            throw new NotSupportedException();

        public ValueTask CompleteAsync() => throw new NotSupportedException();
    }
}
