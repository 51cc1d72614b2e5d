using System.Diagnostics;
using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Bench;

/// <summary>netcd against itself: what backups, audit log and limits cost a put, and what ten greedy clients cost a modest one.</summary>
internal static class CareCost
{
    private const int Keys = 1000;

    private static readonly PutRequest Put = new() { Key = Filler.Key(0), Value = Filler.Value(256) };
    private static readonly RangeRequest Scan = new() { Key = Filler.Key(0), RangeEnd = Filler.Key(Keys) };
    private static readonly string[] Limits = ["--max-concurrent-scans=1", "--max-inflight-bytes=268435456"];

    /// <summary>Measures all settings in turn and prints Markdown tables of medians.</summary>
    public static async Task RunAsync(BenchOptions options, TextWriter output)
    {
        var puts = new List<(string Name, LoadResult Load)>();
        var modest = new List<(string Name, LoadResult Load)>();
        for (int round = 1; round <= options.Rounds; round++)
        {
            Console.Error.WriteLine($"round {round} of {options.Rounds}");
            using var folder = new TempFolder();
            puts.Add(("nothing", await PutsAsync(options)));
            puts.Add(("backup to a folder", await PutsAsync(options, "--backup-to", folder["backup"])));
            puts.Add(("audit log", await PutsAsync(options, "--audit-log-path", folder["audit.log"])));
            puts.Add(("limits that are not reached", await PutsAsync(options, "--max-connection-rate=1000000", "--max-inflight-bytes=268435456")));
            modest.Add(("alone", await ModestAsync(options, greedy: 0, Limits)));
            modest.Add(("ten greedy clients, no limits", await ModestAsync(options, greedy: 10, [])));
            foreach (int rate in (int[])[1000, 300])
            {
                modest.Add(($"ten greedy clients, {rate} a second for each connection", await ModestAsync(options, greedy: 10, [.. Limits, $"--max-connection-rate={rate}"])));
            }
        }

        Print(output, "puts of 1,000 clients with | per second | CPU µs", puts, static load => load.PerSecond, static load => load.CpuMicroseconds);
        Print(output, "puts of a modest client | p50 ms | p99 ms", modest, static load => load.Percentile(0.5), static load => load.Percentile(0.99));
    }

    private static async Task<LoadResult> PutsAsync(BenchOptions options, params string[] flags)
    {
        await using ServerUnderTest server = await ServerUnderTest.StartAsync(options.Netcd, flags);
        return await H2Load.RunAsync(server, "KV/Put", Put, 100, 10, 6 * options.Sizes.Requests);
    }

    /// <summary>Half of the greedy clients put and half read 1,000 keys, each with ten calls in flight; the modest one puts every few milliseconds.</summary>
    private static async Task<LoadResult> ModestAsync(BenchOptions options, int greedy, string[] flags)
    {
        TimeSpan time = options.Sizes.V2Time;
        await using ServerUnderTest server = await ServerUnderTest.StartAsync(options.Netcd, flags);
        await Filler.FillAsync(server, 0, Keys, 256);
        Task floods = greedy == 0 ? Task.CompletedTask
            : Task.WhenAll(H2Load.FloodAsync(server, "KV/Put", Put, greedy / 2, 10, time), H2Load.FloodAsync(server, "KV/Range", Scan, greedy / 2, 10, time));
        using var channel = ClosedLoop.Open(server.EndPoint, 1)[0];
        byte[] request = Put.ToByteArray();
        var latencies = new List<double>();
        for (long began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < time; await Task.Delay(2))
        {
            long sent = Stopwatch.GetTimestamp();
            await channel.UnaryAsync("/etcdserverpb.KV/Put", request);
            latencies.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
        }

        await floods;
        return new LoadResult(latencies.Count, time.TotalSeconds, TimeSpan.Zero, [.. latencies.Order()]);
    }

    private static void Print(TextWriter output, string titles, List<(string Name, LoadResult Load)> results, params Func<LoadResult, double>[] figures)
    {
        ILookup<string, LoadResult> rows = results.ToLookup(static result => result.Name, static result => result.Load);
        output.WriteLine($"\n| {titles} |\n|---|---:|---:|");
        foreach (IGrouping<string, LoadResult> row in rows)
        {
            IEnumerable<string> cells = figures.Select(figure => $"{Median(row, figure):#,0.##} ({Median(row, figure) / Median(rows.First(), figure):0.00} ×)");
            output.WriteLine($"| {row.Key} | {string.Join(" | ", cells)} |");
        }

        static double Median(IEnumerable<LoadResult> loads, Func<LoadResult, double> figure) => loads.Select(figure).Order().ElementAt(loads.Count() / 2);
    }
}
