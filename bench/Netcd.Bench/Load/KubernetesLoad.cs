using System.Collections.Concurrent;
using System.Diagnostics;
using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Bench.Load;

/// <summary>
/// What three API servers ask of etcd. Each node renews its Lease object twice a second, by a transaction that compares the revision; with every
/// twentieth renewal a pod changes and an event is created under a shared lease. Everything is watched with previous values, pods are listed in pages
/// all the time, and a compaction begins with the load. Operations and latencies are those of renewals, the CPU is that of everything.
/// </summary>
internal sealed class KubernetesLoad
{
    private const int ApiServers = 3;
    private const int WritesInFlight = 200;
    private const int PodsPerNode = 30;
    private const int RenewalsPerEvent = 20;
    private const long EventLease = 1;

    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan PageInterval = TimeSpan.FromMilliseconds(100);
    private static readonly string[] Resources = ["leases", "pods", "events"];
    private static readonly ByteString SmallObject = Filler.Value(500);
    private static readonly ByteString Pod = Filler.Value(3000);

    private readonly RpcChannel[] _channels;
    private readonly ConcurrentBag<double> _latencies = [];
    private readonly SemaphoreSlim _seats = new(ApiServers * WritesInFlight);
    private readonly long _started = Stopwatch.GetTimestamp();
    private int _writes;

    private KubernetesLoad(RpcChannel[] channels) => _channels = channels;

    /// <summary>Creates the pods, then runs until every node has made its renewals and every watcher has had all events.</summary>
    public static async Task<LoadResult> RunAsync(ServerUnderTest server, int nodes, int renewals)
    {
        await Filler.FillAsync(server, 0, nodes * PodsPerNode, static number => new PutRequest { Key = Key("pods", number), Value = Pod });
        await H2Load.CallAsync(server, "Lease/LeaseGrant", new LeaseGrantRequest { ID = EventLease, TTL = 3600 });
        using WatchStreams watches = await WatchStreams.OpenAsync(server, static number => Watch(Resources[number % Resources.Length]), ApiServers, ApiServers, Resources.Length);
        RpcChannel[] channels = ClosedLoop.Open(server.EndPoint, ApiServers * Resources.Length);
        try
        {
            // The generator's code is compiled before anything is measured.
            await ClosedLoop.RunAsync(server, "KV/Txn", ApiServers, WritesInFlight, nodes * 10, static _ => []);
            TimeSpan cpu = server.Cost.Cpu;
            StatusResponse status = await channels[0].UnaryAsync("/etcdserverpb.Maintenance/Status", new StatusRequest(), StatusResponse.Parser);
            await channels[0].UnaryAsync("/etcdserverpb.KV/Compact", new CompactionRequest { Revision = status.Header.Revision }.ToByteArray());
            var load = new KubernetesLoad(channels);
            Task writes = Task.WhenAll(Enumerable.Range(0, nodes).Select(node => load.RunNodeAsync(node, (double)node / nodes, renewals)));
            await Task.WhenAll(writes, load.ListUntilAsync(writes));
            await watches.ReceiveAsync(load._writes);
            return LoadResult.Of(load._latencies) with { Seconds = Stopwatch.GetElapsedTime(load._started).TotalSeconds, Cpu = server.Cost.Cpu - cpu };
        }
        finally
        {
            Array.ForEach(channels, static channel => channel.Dispose());
        }
    }

    private static ByteString Key(string resource, int number) => ByteString.CopyFromUtf8($"/registry/{resource}/default/object-{number:d9}");

    private static ByteString End(string resource) => ByteString.CopyFromUtf8($"/registry/{resource}0");

    private static WatchCreateRequest Watch(string resource) => new() { Key = Key(resource, 0), RangeEnd = End(resource), PrevKv = true };

    private async Task RunNodeAsync(int node, double phase, int renewals)
    {
        RpcChannel channel = _channels[1 + (node % (_channels.Length - 1))];
        long revision = 0;
        for (int turn = 0; turn < renewals; turn++)
        {
            TimeSpan early = ((turn + phase) * RenewalInterval) - Stopwatch.GetElapsedTime(_started);
            await Task.Delay(early > TimeSpan.Zero ? early : TimeSpan.Zero);
            long sent = Stopwatch.GetTimestamp();
            revision = await UpdateAsync(channel, new PutRequest { Key = Key("leases", node), Value = SmallObject }, revision);
            _latencies.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
            if ((node + turn) % RenewalsPerEvent == 0)
            {
                ByteString pod = Key("pods", (node * PodsPerNode) + (turn % PodsPerNode));
                RangeResponse stored = await channel.UnaryAsync("/etcdserverpb.KV/Range", new RangeRequest { Key = pod }, RangeResponse.Parser);
                await UpdateAsync(channel, new PutRequest { Key = pod, Value = Pod }, stored.Kvs[0].ModRevision);
                await UpdateAsync(channel, new PutRequest { Key = Key("events", (node * renewals) + turn), Value = SmallObject, Lease = EventLease }, 0);
            }
        }
    }

    private async Task<long> UpdateAsync(RpcChannel channel, PutRequest put, long revision)
    {
        var txn = new TxnRequest
        {
            Compare = { new Compare { Target = Compare.Types.CompareTarget.Mod, Key = put.Key, ModRevision = revision } },
            Success = { new RequestOp { RequestPut = put } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = put.Key } } },
        };
        await _seats.WaitAsync();
        try
        {
            TxnResponse answer = await channel.UnaryAsync("/etcdserverpb.KV/Txn", txn, TxnResponse.Parser);
            Interlocked.Increment(ref _writes);
            return answer.Succeeded ? answer.Header.Revision : throw new InvalidOperationException($"{put.Key.ToStringUtf8()} was not at revision {revision}");
        }
        finally
        {
            _seats.Release();
        }
    }

    private async Task ListUntilAsync(Task end)
    {
        var first = new RangeRequest { Key = Key("pods", 0), RangeEnd = End("pods"), Limit = 500 };
        RangeRequest next = first;
        while (!end.IsCompleted)
        {
            RangeResponse page = await _channels[0].UnaryAsync("/etcdserverpb.KV/Range", next, RangeResponse.Parser);
            long revision = next.Revision > 0 ? next.Revision : page.Header.Revision;
            next = page.More ? new RangeRequest(first) { Key = ByteString.CopyFrom([.. page.Kvs[^1].Key, 0]), Revision = revision } : first;
            await Task.Delay(PageInterval);
        }
    }
}
