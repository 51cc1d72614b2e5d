using System.Diagnostics;
using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Bench.Limits;

/// <summary>Very many watchers and leases: their memory, and what they cost the others.</summary>
internal static class Crowds
{
    private const int WatchersPerConnection = 100;

    private static readonly PutRequest Put = new() { Key = Filler.Key(0), Value = Filler.Value(256) };

    /// <summary>Each watcher has a key of its own. One put at a time goes to a random one of them.</summary>
    public static async Task WatchAsync(BenchOptions options, LimitsTable table)
    {
        int watchers = options.Sizes.Crowd;
        int connections = watchers / WatchersPerConnection;
        await using ServerUnderTest server = await ServerUnderTest.StartAsync(options.Netcd);
        LoadResult quiet = await ClosedLoop.RunAsync(server, "KV/Put", 1, 1, options.Sizes.LoneRequests, static _ => Put.ToByteArray());
        using WatchStreams watches = await WatchStreams.OpenAsync(server, static number => new WatchCreateRequest { Key = Filler.Key(number) }, connections, connections, WatchersPerConnection);
        using var channel = new RpcChannel(server.EndPoint);
        var random = new Random(watchers);
        var delays = new List<double>();
        for (int i = 0; i < options.Sizes.LoneRequests; i++)
        {
            int watcher = random.Next(watchers);
            byte[] put = new PutRequest(Put) { Key = Filler.Key(watcher) }.ToByteArray();
            long sent = Stopwatch.GetTimestamp();
            await Task.WhenAll(
                watches[watcher / WatchersPerConnection].ReceiveAsync(1, () => delays.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds)),
                channel.UnaryAsync("/etcdserverpb.KV/Put", put).AsTask());
        }

        table.Add($"{Sizes.Short(watchers)} watchers on {connections:N0} connections: own memory, MB", server.Cost.OwnMegabytes);
        table.Compare("from a put to its event: p50 ms, beside a put without watchers", LoadResult.Of(delays).Percentile(0.5), quiet.Percentile(0.5), 2);
    }

    /// <summary>Each lease has one key.</summary>
    public static async Task LeaseAsync(BenchOptions options, LimitsTable table)
    {
        int leases = options.Sizes.Crowd;
        await using ServerUnderTest server = await ServerUnderTest.StartAsync(options.Netcd);
        LoadResult quiet = await H2Load.RunAsync(server, "KV/Put", Put, 1, 1, options.Sizes.LoneRequests);
        await ClosedLoop.RunAsync(server, "Lease/LeaseGrant", 4, 400, leases, static number => new LeaseGrantRequest { ID = number + 1, TTL = 3600 }.ToByteArray());
        await Filler.FillAsync(server, 0, leases, static number => new PutRequest(Put) { Key = Filler.Key(number), Lease = number + 1 });
        LoadResult crowded = await H2Load.RunAsync(server, "KV/Put", Put, 1, 1, options.Sizes.LoneRequests);
        table.Add($"{Sizes.Short(leases)} leases with a key each: own memory, MB", server.Cost.OwnMegabytes);
        table.Compare("a put among them: p50 ms, beside one without leases", crowded.Percentile(0.5), quiet.Percentile(0.5), 2);
    }
}
