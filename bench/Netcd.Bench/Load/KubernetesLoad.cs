using System.Diagnostics;
using System.Net;
using System.Net.Security;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using static Netcd.Bench.Load.KubernetesObjects;

namespace Netcd.Bench.Load;

/// <summary>
/// The load of three Kubernetes API servers. Nodes renew their Lease objects in turn at a fixed rate. With every
/// twentieth renewal, a pod is read and written and an event is created. Everything is watched with previous values,
/// pods are listed in pages all the time, and a compaction starts with the load.
/// <para>
/// An operation is a renewal, but the CPU time is that of all the work. Latency counts from the moment at which a
/// renewal was due, so it includes any time for which a slow server has held back the generator.
/// </para>
/// </summary>
internal sealed class KubernetesLoad
{
    private const int ApiServers = 3;
    private const int RenewalsPerEvent = 20;
    private const int PutsPerFill = 100;

    private static readonly TimeSpan PageInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly ApiServer[] _servers;
    private readonly long[] _revisions;
    private readonly int _pods;
    private readonly int _rate;
    private RangeRequest? _nextPage = FirstPage(Pods);
    private int _renewals;

    private KubernetesLoad(ApiServer[] servers, long[] revisions, int pods, int rate) =>
        (_servers, _revisions, _pods, _rate) = (servers, revisions, pods, rate);

    /// <summary>Creates the objects, runs the load, and waits until every watcher has received every event.</summary>
    /// <param name="cluster">An empty cluster. The API servers are spread over its members.</param>
    /// <param name="cost">The cost of its members.</param>
    /// <param name="tls">Provides the TLS settings of a client.</param>
    /// <param name="sizes">The number of nodes and pods, and the duration.</param>
    /// <param name="rate">Renewals per second.</param>
    public static async Task<LoadResult> RunAsync(
        ProcessCluster cluster, ProcessCost cost, Func<SslClientAuthenticationOptions> tls, Sizes sizes, int rate)
    {
        ClusterMember leader = await cluster.LeaderAsync();
        var grant = new LeaseGrantRequest { ID = EventLease, TTL = 3600 };
        await leader.CallAsync("Lease/LeaseGrant", grant, LeaseGrantResponse.Parser);
        await FillAsync(leader, Pods, sizes.Pods);

        // The first round of leases is history that the compaction removes.
        await FillAsync(leader, Leases, sizes.Nodes);
        long[] revisions = await FillAsync(leader, Leases, sizes.Nodes);
        foreach (ClusterMember member in cluster.Members)
        {
            // A linearizable read makes sure that no watcher receives the events of the fill.
            await member.CallAsync("KV/Range", new RangeRequest { Key = Key(Pods, 0) }, RangeResponse.Parser, Timeout);
        }

        ApiServer[] servers = [.. Enumerable.Range(0, ApiServers).Select(number =>
            new ApiServer(IPEndPoint.Parse(cluster.Members[number % cluster.Members.Count].Process.Endpoint), tls))];
        try
        {
            await Task.WhenAll(servers.Select(static server => server.WatchAsync()));
            var load = new KubernetesLoad(servers, revisions, sizes.Pods, rate);
            await load.RenewAsync(WarmUp);
            TimeSpan cpu = cost.Cpu;
            await leader.CallAsync(
                "KV/Compact", new CompactionRequest { Revision = revisions.Min() }, CompactionResponse.Parser);
            return await load.RenewAsync(sizes.KubernetesTime) with { Cpu = cost.Cpu - cpu };
        }
        finally
        {
            Array.ForEach(servers, static server => server.Dispose());
        }
    }

    /// <returns>The revision of each object.</returns>
    private static async Task<long[]> FillAsync(ClusterMember member, string resource, int count)
    {
        long[] revisions = new long[count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8 };
        await Parallel.ForEachAsync(Enumerable.Range(0, count).Chunk(PutsPerFill), options, async (numbers, _) =>
        {
            var txn = new TxnRequest();
            txn.Success.Add(numbers.Select(number => new RequestOp { RequestPut = Put(resource, number) }));
            TxnResponse response = await member.CallAsync("KV/Txn", txn, TxnResponse.Parser, Timeout);
            revisions.AsSpan(numbers[0], numbers.Length).Fill(response.Header.Revision);
        });
        return revisions;
    }

    private async Task<LoadResult> RenewAsync(TimeSpan duration)
    {
        int first = _renewals;
        long started = Stopwatch.GetTimestamp();
        double[] latencies = await Task.Factory.StartNew(() => Renew(duration), TaskCreationOptions.LongRunning);
        int events = Enumerable.Range(first, latencies.Length).Count(static n => n % RenewalsPerEvent == 0);
        await Task.WhenAll(_servers.SelectMany(server => (Task[])[
            server.ReceiveAsync(Leases, latencies.Length),
            server.ReceiveAsync(Pods, events),
            server.ReceiveAsync(Events, events)])).WaitAsync(Timeout);
        double seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
        return LoadResult.Of(latencies) with { Seconds = seconds };
    }

    /// <summary>Starts the calls that are due about once per millisecond, and finally waits for them.</summary>
    private double[] Renew(TimeSpan duration)
    {
        double[] latencies = new double[(int)(duration.TotalSeconds * _rate)];
        var clock = Stopwatch.StartNew();
        TimeSpan pageDue = TimeSpan.Zero;
        int sent = 0;
        for (TimeSpan now = default; now < duration || !_servers.All(static s => s.IsIdle); now = clock.Elapsed)
        {
            if (now > duration + Timeout)
            {
                throw new TimeoutException($"calls had no response {Timeout} after the load");
            }

            while (now < duration && sent < now.TotalSeconds * _rate && _servers[_renewals % ApiServers].HasRoom)
            {
                int number = sent++;
                StartRenewal(() => latencies[number] = clock.Elapsed.TotalMilliseconds - (1000.0 * number / _rate));
            }

            if (now < duration && now >= pageDue && Interlocked.Exchange(ref _nextPage, null) is { } page)
            {
                pageDue = now + PageInterval;
                _servers[0].ListPods(page, next => Volatile.Write(ref _nextPage, next));
            }

            Array.ForEach(_servers, static server => server.Flush());
            Thread.Sleep(1);
        }

        return latencies[..sent];
    }

    private void StartRenewal(Action renewed)
    {
        int number = _renewals++;
        int node = number % _revisions.Length;
        ApiServer server = _servers[number % ApiServers];
        server.Update(Leases, node, _revisions[node], revision =>
        {
            _revisions[node] = revision;
            renewed();
        });
        if (number % RenewalsPerEvent == 0)
        {
            server.UpdatePod(number / RenewalsPerEvent % _pods);
            server.Update(Events, number, revision: 0, static _ => { });
        }
    }
}
