using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using static Netcd.Bench.Load.KubernetesObjects;

namespace Netcd.Bench.Load;

/// <summary>
/// The load of three Kubernetes API servers. Nodes renew their Lease objects in turn at a fixed rate. With some or
/// all renewals, a pod is read and written and an event is created. Everything is watched with previous values, and
/// pods are listed.
/// <para>
/// An operation is a renewal, but the CPU time is that of all the work. Latency counts from the moment at which a
/// renewal was due, so it includes any time for which a slow server has held back the generator.
/// </para>
/// </summary>
internal sealed class KubernetesLoad : IDisposable
{
    private const int ApiServers = 3;

    private static readonly TimeSpan PageInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ListInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly ApiServer[] _servers;
    private readonly KubernetesData _data;
    private readonly int _rate;
    private readonly ConcurrentQueue<double> _renewals = new();
    private readonly ConcurrentQueue<double> _reads = new();
    private readonly ConcurrentQueue<double> _podUpdates = new();
    private readonly ConcurrentQueue<double> _lists = new();
    private readonly PodListing _listing;
    private readonly Stopwatch _clock = new();
    private RangeRequest? _nextPage;

    private KubernetesLoad(ApiServer[] servers, KubernetesData data, int rate, PodListing listing)
    {
        (_servers, _data, _rate, _listing) = (servers, data, rate, listing);
        _nextPage = listing == PodListing.Background
            ? FirstPage(Pods)
            : FirstPodPage((double)data.Sizes.ListedPods / data.Sizes.Pods);
    }

    /// <summary>Spreads the API servers over the members, and warms their connections up.</summary>
    /// <param name="data">The objects, which nothing else may write until the load is disposed.</param>
    /// <param name="rate">Renewals per second.</param>
    /// <param name="listing">How pods are listed.</param>
    public static async Task<KubernetesLoad> StartAsync(
        KubernetesData data, int rate, PodListing listing = PodListing.Background)
    {
        IReadOnlyList<ClusterMember> members = data.Cluster.Processes.Members;
        foreach (ClusterMember member in members)
        {
            // A linearizable read makes sure that no watcher receives the events of the fill.
            await member.CallAsync("KV/Range", new RangeRequest { Key = Key(Pods, 0) }, RangeResponse.Parser, Timeout);
        }

        ApiServer[] servers = [.. Enumerable.Range(0, ApiServers).Select(number => new ApiServer(
            IPEndPoint.Parse(members[number % members.Count].Process.Endpoint), data.Cluster.ClientOptions, data.Pod))];
        var load = new KubernetesLoad(servers, data, rate, listing);
        try
        {
            await Task.WhenAll(servers.Select(static server => server.WatchAsync()));
            await load.RunAsync(Task.Delay(WarmUp));
            return load;
        }
        catch
        {
            load.Dispose();
            throw;
        }
    }

    /// <summary>Runs the load until a task ends, and waits until every watcher has received every event.</summary>
    public async Task<KubernetesResult> RunAsync(Task until)
    {
        _renewals.Clear();
        _reads.Clear();
        _podUpdates.Clear();
        _lists.Clear();
        await Task.Factory.StartNew(() => Renew(until), TaskCreationOptions.LongRunning);
        await until;
        await Task.WhenAll(_servers.SelectMany(server => (Task[])[
            server.ReceiveAsync(Leases, _renewals.Count),
            server.ReceiveAsync(Pods, _reads.Count),
            server.ReceiveAsync(Events, _reads.Count)])).WaitAsync(Timeout);
        double seconds = _clock.Elapsed.TotalSeconds;
        return new KubernetesResult(Result(_renewals), Result(_reads), Result(_podUpdates), Result(_lists));

        LoadResult Result(ConcurrentQueue<double> latencies) => LoadResult.Of(latencies) with { Seconds = seconds };
    }

    public void Dispose() => Array.ForEach(_servers, static server => server.Dispose());

    /// <summary>Starts the calls that are due about once per millisecond, and finally waits for them.</summary>
    private void Renew(Task until)
    {
        _clock.Restart();
        TimeSpan now = TimeSpan.Zero;
        TimeSpan pageDue = TimeSpan.Zero;

        // Even a task that has ended already gets one read.
        for (int sent = 0; !until.IsCompleted || sent < _data.Sizes.RenewalsPerPodUpdate; now = _clock.Elapsed)
        {
            while (sent < now.TotalSeconds * _rate && _servers[_data.Renewals % ApiServers].HasRoom)
            {
                StartRenewal(due: 1000.0 * sent++ / _rate);
            }

            if (now >= pageDue && Interlocked.Exchange(ref _nextPage, null) is { } page)
            {
                pageDue = now + (_listing == PodListing.Background ? PageInterval : ListInterval);
                StartList(page, now);
            }

            FlushAndPause();
        }

        while (!_servers.All(static server => server.IsIdle))
        {
            if (_clock.Elapsed > now + Timeout)
            {
                throw new TimeoutException($"calls had no response {Timeout} after the load");
            }

            FlushAndPause();
        }
    }

    private void FlushAndPause()
    {
        Array.ForEach(_servers, static server => server.Flush());
        Thread.Sleep(1);
    }

    private void StartList(RangeRequest page, TimeSpan started)
    {
        ApiServer server = _servers[_lists.Count % ApiServers];
        switch (_listing)
        {
            case PodListing.Streamed:
                server.StreamPods(page, Listed);
                break;
            case PodListing.Paged:
                server.ListAllPods(page, Listed);
                break;
            default:
                server.ListPods(page, next => Volatile.Write(ref _nextPage, next ?? FirstPage(Pods)));
                break;
        }

        void Listed()
        {
            _lists.Enqueue((_clock.Elapsed - started).TotalMilliseconds);
            Volatile.Write(ref _nextPage, page);
        }
    }

    private void StartRenewal(double due)
    {
        int number = _data.Renewals++;
        int node = number % _data.Revisions.Length;
        ApiServer server = _servers[number % ApiServers];
        server.Update(Leases, node, _data.Revisions[node], revision =>
        {
            _data.Revisions[node] = revision;
            _renewals.Enqueue(_clock.Elapsed.TotalMilliseconds - due);
        });
        if (number % _data.Sizes.RenewalsPerPodUpdate == 0)
        {
            int pod = number / _data.Sizes.RenewalsPerPodUpdate % _data.Sizes.Pods;
            server.UpdatePod(
                pod,
                () => _reads.Enqueue(_clock.Elapsed.TotalMilliseconds - due),
                _ => _podUpdates.Enqueue(_clock.Elapsed.TotalMilliseconds - due));
            server.Update(Events, number, revision: 0, static _ => { });
        }
    }
}
