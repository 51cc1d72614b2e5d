using System.Diagnostics;
using Google.Protobuf;
using Netcd.Protocol.Election;
using Netcd.Protocol.Lock;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using static Netcd.Bench.Interfaces.SampleKeys;

namespace Netcd.Bench.Interfaces;

/// <summary>Uses of the gRPC API, directly or through a proxy.</summary>
internal static class GrpcUses
{
    private static readonly ByteString Small = Value(156);
    private static readonly ByteString Large = Filler.Value(100_000);

    /// <summary>The uses that are measured through every way into a cluster.</summary>
    public static IEnumerable<Use> Common(string way, int keyDivisor = 1) =>
    [
        Use.OfCalls($"{way}: N gets", 10, static (stage, n) => stage.Grpc.GetAsync(Scattered(n, stage.Keys))),
        Use.OfAllKeys($"{way}: list of N keys", static stage => stage.Grpc.CallAsync("KV/Range", All()))
            with { Divisor = keyDivisor },
        Use.OfAllKeys($"{way}: watch of a history of N changes", WatchHistoryAsync, calls: 5)
            with { Divisor = keyDivisor },
        Use.OfCalls($"{way}: N puts", 25, static (stage, n) => stage.Grpc.PutAsync($"/put/{n}", Small)),
    ];

    /// <summary>The other uses. The last ones remove the history.</summary>
    public static IEnumerable<Use> Others { get; } =
    [
        Renewals("gRPC"),
        Use.OfAllKeys("gRPC: N keys in pages of 500", ReadPagesAsync),
        Ranges("count of N keys", new(All()) { CountOnly = true }, calls: 100),
        Ranges("the last of N keys", new(All()) { Limit = 1, SortOrder = RangeRequest.Types.SortOrder.Descend }, 10),
        Use.OfCalls("gRPC: N status calls", 25, static (stage, _) =>
            stage.Grpc.CallAsync("Maintenance/Status", new StatusRequest())),
        Use.OfAllKeys("gRPC: snapshot of N keys", SnapshotAsync),
        new("gRPC: N watches created and canceled", 10, CreateWatchesAsync),
        new("gRPC: N old revisions of one key", 10, ReadOldRevisionsAsync),
        Use.OfCalls(
            "gRPC: N puts by 100 clients", 2, static (stage, n) => stage.Grpc.PutAsync($"/many/{n}", Small), 100),
        Use.OfCalls("gRPC: N puts of 100 KB", 100, static (stage, n) => stage.Grpc.PutAsync($"/large/{n}", Large)),
        Use.OfCalls("gRPC: N transactions", 25, static (stage, n) => stage.Grpc.CallAsync("KV/Txn", new TxnRequest
        {
            Compare = { new Compare { Key = Bytes($"/txn/{n}"), Target = Compare.Types.CompareTarget.Create } },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = Bytes($"/txn/{n}"), Value = Small } } },
        })),
        Use.OfCalls("gRPC: N leases granted and revoked", 50, static async (stage, _) => await stage.Grpc.CallAsync(
            "Lease/LeaseRevoke", new LeaseRevokeRequest { ID = await stage.Grpc.GrantAsync() })),
        new("gRPC: N locks taken and released", 50, LockAsync),
        new("gRPC: N elections won and resigned", 50, ElectAsync),
        new("gRPC: delete of N keys", 1, static (stage, _) => stage.MeasureAsync(() => stage.Grpc.CallAsync(
            "KV/DeleteRange", new DeleteRangeRequest { Key = Bytes(Prefix), RangeEnd = Bytes(PrefixEnd) }))),
        Ranges("the first key after N deleted ones", new(All()) { Limit = 1 }, calls: 100),
        new("gRPC: compaction and defragmentation after N keys", 1, static (stage, _) => stage.MeasureAsync(async () =>
        {
            long revision = await stage.Grpc.PutAsync("/compacted", Small);
            await stage.Grpc.CallAsync("KV/Compact", new CompactionRequest { Revision = revision, Physical = true });
            await stage.Grpc.CallAsync("Maintenance/Defragment", new DefragmentRequest());
        })),
    ];

    /// <summary>etcd's gRPC proxy cannot take part, because it responds only once in a third of the TTL.</summary>
    public static Use Renewals(string way) => new($"{way}: N lease renewals", 10, RenewAsync);

    /// <summary>Returns a use that starts puts at a fixed rate, without waiting for earlier ones.</summary>
    public static Use PacedPuts(string way, int perSecond, int divisor) =>
        new($"{way}: N puts at {perSecond:N0} per second", divisor, (stage, count) => stage.MeasureAsync(async () =>
        {
            var puts = new List<Task>();
            for (long started = Stopwatch.GetTimestamp(); puts.Count < count;)
            {
                // Task.Delay can take 4 ms, which would send the puts in batches.
                while (Stopwatch.GetElapsedTime(started).TotalSeconds * perSecond < puts.Count)
                {
                    Thread.Sleep(1);
                }

                puts.Add(stage.Grpc.PutAsync($"/paced/{puts.Count % 1000}", Small));
            }

            await Task.WhenAll(puts);
        }));

    public static Use NewConnections(string way) => Use.OfCalls(
        $"{way}: N gets on new connections", 100, static async (stage, _) =>
        {
            using GrpcCaller caller = stage.Grpc.Another();
            await caller.GetAsync(Last);
        });

    private static Use Ranges(string name, RangeRequest request, int calls) =>
        Use.OfAllKeys($"gRPC: {name}", stage => stage.Grpc.RangeAsync(request), calls);

    private static async Task WatchHistoryAsync(Stage stage)
    {
        await using RpcClientStream<WatchRequest, WatchResponse> stream = OpenWatch(stage);
        await stream.WriteAsync(new WatchRequest
        {
            CreateRequest = new() { Key = Bytes(Prefix), RangeEnd = Bytes(PrefixEnd), StartRevision = 1 },
        });
        for (int events = 0; events <= stage.Keys;)
        {
            events += await stream.ReadAsync() is { Canceled: false } response
                ? response.Events.Count
                : throw new InvalidOperationException("The server ended the watch.");
        }
    }

    private static async Task<Cost> CreateWatchesAsync(Stage stage, int count)
    {
        await using RpcClientStream<WatchRequest, WatchResponse> stream = OpenWatch(stage);
        return await stage.RepeatAsync(count, async number =>
        {
            await stream.WriteAsync(new WatchRequest { CreateRequest = new() { Key = Bytes(Key(number)) } });
            long id = (await stream.ReadAsync())!.WatchId;
            await stream.WriteAsync(new WatchRequest { CancelRequest = new() { WatchId = id } });
            await stream.ReadAsync();
        });
    }

    private static RpcClientStream<WatchRequest, WatchResponse> OpenWatch(Stage stage) =>
        stage.Grpc.Open<WatchRequest, WatchResponse>("Watch/Watch", WatchResponse.Parser);

    private static async Task<Cost> RenewAsync(Stage stage, int count)
    {
        var request = new LeaseKeepAliveRequest { ID = await stage.Grpc.GrantAsync() };
        await using RpcClientStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream = stage.Grpc
            .Open<LeaseKeepAliveRequest, LeaseKeepAliveResponse>("Lease/LeaseKeepAlive", LeaseKeepAliveResponse.Parser);
        return await stage.RepeatAsync(count, async _ =>
        {
            await stream.WriteAsync(request);
            await stream.ReadAsync();
        });
    }

    private static async Task ReadPagesAsync(Stage stage)
    {
        var request = new RangeRequest(All()) { Limit = 500 };
        while (await stage.Grpc.RangeAsync(request) is { More: true } page)
        {
            request.Key = Bytes(page.Kvs[^1].Key.ToStringUtf8() + "\0");
        }
    }

    private static async Task SnapshotAsync(Stage stage)
    {
        await using RpcClientStream<SnapshotRequest, SnapshotResponse> stream =
            stage.Grpc.Open<SnapshotRequest, SnapshotResponse>("Maintenance/Snapshot", SnapshotResponse.Parser);
        await stream.WriteAsync(new SnapshotRequest());
        stream.CompleteWrites();
        while (await stream.ReadAsync() is not null)
        {
        }
    }

    private static async Task<Cost> ReadOldRevisionsAsync(Stage stage, int count)
    {
        long first = await stage.Grpc.PutAsync("/old", Small);
        await Stage.RunAsync(count, _ => stage.Grpc.PutAsync("/old", Small), clients: 100);
        return await stage.RepeatAsync(count, number => stage.Grpc.GetAsync("/old", first + number));
    }

    private static async Task<Cost> LockAsync(Stage stage, int count)
    {
        var request = new LockRequest { Name = Bytes("/lock"), Lease = await stage.Grpc.GrantAsync() };
        return await stage.RepeatAsync(count, async _ =>
        {
            LockResponse held = await stage.Grpc.CallAsync("/v3lockpb.Lock/Lock", request, LockResponse.Parser);
            await stage.Grpc.CallAsync("/v3lockpb.Lock/Unlock", new UnlockRequest { Key = held.Key });
        });
    }

    private static async Task<Cost> ElectAsync(Stage stage, int count)
    {
        const string Service = "/v3electionpb.Election/";
        var request = new CampaignRequest { Name = Bytes("/election"), Lease = await stage.Grpc.GrantAsync() };
        return await stage.RepeatAsync(count, async _ =>
        {
            CampaignResponse won = await stage.Grpc.CallAsync(Service + "Campaign", request, CampaignResponse.Parser);
            await stage.Grpc.CallAsync(Service + "Resign", new ResignRequest { Leader = won.Leader });
        });
    }
}
