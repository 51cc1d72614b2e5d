using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

/// <summary>Each test moves more data than the member's heap can hold.</summary>
public sealed class SmallHeapTests : IAsyncLifetime
{
    private const int Keys = 800;
    private const int ValueBytes = 100_000;
    private const int Heap = 64 << 20;

    // This is the heap of a container with 128 MiB.
    private const int HeapForLargeWrites = 96 << 20;

    private static readonly RangeRequest All = new() { Key = Key(0), RangeEnd = Key(Keys) };
    private static readonly RequestOp Put = new() { RequestPut = new() { Key = Key(Keys), Value = Key(0) } };

    private EtcdProcess _server = null!;
    private RpcChannel _channel = null!;

    public async Task InitializeAsync()
    {
        await StartAsync(Heap);
        for (int i = 0; i < Keys; i++)
        {
            await CallAsync("Put", new PutRequest { Key = Key(i), Value = Value(Keys - i) });
        }
    }

    public async Task DisposeAsync()
    {
        _channel.Dispose();
        await _server.DisposeAsync();
    }

    [ExtendedFact]
    public async Task Transactions_return_ranges_that_are_larger_than_the_heap()
    {
        var range = new RequestOp { RequestRange = All };
        TxnRequest[] requests = [new() { Success = { range } }, new() { Success = { Put, range } }];
        foreach (TxnRequest txn in requests)
        {
            TxnResponse response = TxnResponse.Parser.ParseFrom(await CallAsync("Txn", txn));

            Assert.Equal(Value(1), response.Responses[^1].ResponseRange.Kvs[Keys - 1].Value);
        }
    }

    [ExtendedFact]
    public async Task Write_whose_response_cannot_be_sent_reports_that_it_was_applied()
    {
        var txn = new TxnRequest { Success = { Put, Enumerable.Repeat(new RequestOp { RequestRange = All }, 30) } };

        RpcException error = await Assert.ThrowsAsync<RpcException>(() => CallAsync("Txn", txn));

        Assert.Equal(RpcStatusCode.Unknown, error.Code);
        Assert.Contains($"was applied at revision {Keys + 2}", error.Message);
        Assert.Single((await RangeAsync(new RangeRequest { Key = Key(Keys) })).Kvs);
    }

    [ExtendedFact]
    public async Task Range_is_sorted_by_values_that_do_not_fit_in_the_heap()
    {
        RangeResponse sorted = await RangeAsync(new(All) { SortTarget = RangeRequest.Types.SortTarget.Value });

        Assert.Equal(Enumerable.Range(0, Keys).Reverse().Select(Key), sorted.Kvs.Select(kv => kv.Key));
    }

    [ExtendedFact]
    public async Task Paused_reader_holds_no_old_pages_and_still_gets_its_revision()
    {
        await using RpcClientStream paused = _channel.OpenStream("/etcdserverpb.KV/Range");
        await MetricAsync("etcd_mvcc_range_total 0", isPresent: true);
        await paused.WriteAsync(new RangeRequest(All) { Revision = Keys + 1 });
        await MetricAsync("etcd_mvcc_range_total 0", isPresent: false);

        await CallAsync("DeleteRange", new DeleteRangeRequest { Key = All.Key, RangeEnd = All.RangeEnd });
        await CallAsync("Compact", new CompactionRequest { Revision = 2, Physical = true });
        await MetricAsync("etcd_mvcc_db_open_read_transactions 1", isPresent: true);

        Assert.Equal(Value(1), RangeResponse.Parser.ParseFrom((await paused.ReadAsync()).Payload).Kvs[Keys - 1].Value);
    }

    [ExtendedFact]
    public async Task Deletion_and_its_watcher_get_all_previous_values()
    {
        await using RpcClientStream watch = await WatchAsync(_channel, start: 0);

        byte[] deleted = await CallAsync(
            "DeleteRange", new DeleteRangeRequest { Key = All.Key, RangeEnd = All.RangeEnd, PrevKv = true });

        Assert.Equal(Value(1), DeleteRangeResponse.Parser.ParseFrom(deleted).PrevKvs[Keys - 1].Value);
        WatchResponse events = WatchResponse.Parser.ParseFrom((await watch.ReadAsync()).Payload);
        Assert.Equal(Value(1), events.Events[Keys - 1].PrevKv.Value);
    }

    [ExtendedFact]
    public async Task Watcher_catches_up_beside_many_streams_that_are_not_read()
    {
        var unread = new List<RpcClientStream>();
        for (int i = 0; i < 100; i++)
        {
            unread.Add(await WatchAsync(_channel, start: 2 + (7 * i)));
        }

        using var other = new RpcChannel(_channel.EndPoint);
        await using RpcClientStream watch = await WatchAsync(other, start: 2);
        int events = 0;
        while (events < Keys)
        {
            events += WatchResponse.Parser.ParseFrom((await watch.ReadAsync()).Payload).Events.Count;
        }

        Assert.Equal(Keys, events);
        await Task.WhenAll(unread.Select(stream => stream.DisposeAsync().AsTask()));
    }

    [ExtendedFact]
    public async Task Concurrent_large_puts_are_held_back_and_all_succeed()
    {
        await DisposeAsync();
        await StartAsync(HeapForLargeWrites);
        var put = new PutRequest { Key = Key(Keys), Value = ByteString.CopyFrom(new byte[1_000_000]) };

        var callers = new ParallelOptions { MaxDegreeOfParallelism = 100 };
        await Parallel.ForAsync(0, 410, callers, async (_, _) => await CallAsync("Put", put));

        Assert.Equal(410, (await RangeAsync(new RangeRequest { Key = put.Key })).Kvs[0].Version);
        await MetricAsync("netcd_reserved_bytes{queue=\"uploads\"} 0", isPresent: true);
    }

    [ExtendedTheory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public async Task Concurrent_large_JSON_puts_are_held_back_and_all_succeed(int httpVersion, bool isChunked)
    {
        await DisposeAsync();
        await StartAsync(2 * HeapForLargeWrites);
        using var http = new HttpClient { BaseAddress = new Uri(_server.ClientUrl) };
        var put = new PutRequest { Key = Key(Keys), Value = ByteString.CopyFrom(new byte[1_000_000]) };
        byte[] json = ByteString.CopyFromUtf8(put.ToString()).ToByteArray();

        await Task.WhenAll(Enumerable.Range(0, 100).Select(async _ =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/v3/kv/put")
            {
                Content = new ByteArrayContent(json),
                Headers = { TransferEncodingChunked = isChunked },
                Version = httpVersion == 1 ? HttpVersion.Version11 : HttpVersion.Version20,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            };
            using HttpResponseMessage response = await http.SendAsync(request);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        }));

        Assert.Equal(100, (await RangeAsync(new RangeRequest { Key = put.Key })).Kvs[0].Version);
        await MetricAsync("netcd_reserved_bytes{queue=\"bodies\"} 0", isPresent: true);
    }

    [ExtendedFact]
    public async Task Burst_of_small_JSON_puts_is_served()
    {
        await DisposeAsync();
        await StartAsync(Heap);
        byte[] put = Encoding.ASCII.GetBytes(
            "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 14\r\n\r\n{\"key\":\"aw==\"}");
        var clients = new List<Socket>();
        try
        {
            for (int i = 0; i < 1500; i++)
            {
                clients.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
                await clients[i].ConnectAsync(_channel.EndPoint);
                await clients[i].SendAsync(put);
                await ExpectSuccessAsync(clients[i]);
            }

            // The member finds all requests at once when it resumes.
            _server.Pause();
            clients.ForEach(client => client.Send(put));
            _server.Resume();

            await Task.WhenAll(clients.Select(ExpectSuccessAsync));
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
        }

        static async Task ExpectSuccessAsync(Socket client)
        {
            byte[] response = new byte[1024];
            int length = await client.ReceiveAsync(response).WaitAsync(ProcessCluster.Patience);
            Assert.StartsWith("HTTP/1.1 200", Encoding.ASCII.GetString(response, 0, length));
        }
    }

    [ExtendedFact]
    public async Task Gateway_streams_a_response_that_is_larger_than_the_heap()
    {
        using var http = new HttpClient { BaseAddress = new Uri(_server.ClientUrl) };
        var txn = new TxnRequest { Success = { new RequestOp { RequestRange = All }, Put } };

        using HttpResponseMessage response = await http.PostAsync("/v3/kv/txn", new StringContent(txn.ToString()));

        using JsonDocument json = await JsonDocument.ParseAsync(await response.Content.ReadAsStreamAsync());
        JsonElement range = json.RootElement.GetProperty("responses")[0].GetProperty("response_range");
        Assert.Equal(Value(1).ToBase64(), range.GetProperty("kvs")[Keys - 1].GetProperty("value").GetString());
        Assert.Equal($"{Keys}", range.GetProperty("count").GetString());
        Assert.True(json.RootElement.GetProperty("responses")[1].TryGetProperty("response_put", out _));
    }

    [ExtendedFact]
    public async Task JSON_clients_that_stop_after_a_fast_start_hold_little_memory()
    {
        using var http = new HttpClient { BaseAddress = new Uri(_server.ClientUrl) };
        Stream[] stopped = await Task.WhenAll(Enumerable.Range(0, 100).Select(async _ =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/v3/kv/range");
            request.Content = new StringContent("""{"key":"AA==","range_end":"AA==","limit":60}""");
            HttpResponseMessage response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            return await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync();
        }));

        foreach (Stream body in stopped)
        {
            Assert.Null(await Record.ExceptionAsync(() => body.CopyToAsync(Stream.Null)));
        }
    }

    private static ByteString Key(int number) => ByteString.CopyFromUtf8($"big/{number:d4}");

    private static ByteString Value(int number) => ByteString.CopyFromUtf8($"value {number:d4}".PadRight(ValueBytes));

    private static async Task<RpcClientStream> WatchAsync(RpcChannel channel, long start)
    {
        RpcClientStream stream = channel.OpenStream("/etcdserverpb.Watch/Watch");
        await stream.WriteAsync(new WatchRequest
        {
            CreateRequest = new() { Key = All.Key, RangeEnd = All.RangeEnd, StartRevision = start, PrevKv = true },
        });
        await stream.ReadAsync();
        return stream;
    }

    private async Task StartAsync(int heap)
    {
        _server = await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions
        {
            Arguments = ["--unsafe-no-fsync"],
            Environment = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"{heap:x}" },
        });
        _channel = new RpcChannel(IPEndPoint.Parse(_server.Endpoint), new() { StreamWindowSize = 65535 });
    }

    private async Task<byte[]> CallAsync(string method, IMessage request) =>
        await _channel.UnaryAsync("/etcdserverpb.KV/" + method, request.ToByteArray());

    private async Task<RangeResponse> RangeAsync(RangeRequest request) =>
        RangeResponse.Parser.ParseFrom(await CallAsync("Range", request));

    private async Task MetricAsync(string line, bool isPresent)
    {
        using var http = new HttpClient { BaseAddress = new Uri(_server.ClientUrl) };
        await Poll.UntilAsync(line, ProcessCluster.Patience, async () =>
            (await http.GetStringAsync("/metrics")).Contains($"\n{line}\n", StringComparison.Ordinal) == isPresent);
    }
}
