using System.Diagnostics;
using System.Globalization;
using Google.Protobuf;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Bench.Limits;

/// <summary>Writes and reads of one key of 256 B beside Redis with <c>appendfsync always</c>, each under its usual generator.</summary>
internal static class RedisComparison
{
    private static readonly PutRequest Put = new() { Key = Filler.Key(0), Value = Filler.Value(256) };
    private static readonly RangeRequest Get = new() { Key = Put.Key };

    /// <summary>Measures both in turn; the figures are medians of the rounds.</summary>
    /// <exception cref="ArgumentException">Redis is not installed.</exception>
    public static async Task RunAsync(BenchOptions options, LimitsTable table)
    {
        if (!Generator.IsInstalled("redis-server") || !Generator.IsInstalled("redis-benchmark"))
        {
            throw new ArgumentException("Redis is missing: apt-get install redis-server");
        }

        await CompareAsync("durable write, 1,000 in flight: CPU µs, beside Redis", Put, isLone: false, 2);
        await CompareAsync("read, 1,000 in flight: CPU µs, beside Redis", Get, isLone: false, 1.3);
        await CompareAsync("durable write, lone client: p50 ms, beside Redis", Put, isLone: true, 1.1);
        await CompareAsync("read, lone client: p50 ms, beside Redis", Get, isLone: true, 1.1);

        async Task CompareAsync(string name, IMessage request, bool isLone, double most)
        {
            (int connections, int streams, int requests) = isLone ? (1, 1, options.Sizes.LoneRequests) : (100, 10, 6 * options.Sizes.Requests);
            Dictionary<int, double> ours = [], theirs = [];
            for (int round = 0; round < options.Rounds; round++)
            {
                ours[round] = Figure(await NetcdAsync(options.Netcd, request, connections, streams, requests));
                theirs[round] = Figure(await RedisAsync(request is PutRequest ? "set" : "get", connections, streams, requests));
            }

            table.Compare(name, new Spread(ours).Median, new Spread(theirs).Median, most);

            double Figure(LoadResult load) => isLone ? load.Percentile(0.5) : load.CpuMicroseconds;
        }
    }

    private static async Task<LoadResult> NetcdAsync(string program, IMessage request, int connections, int streams, int requests)
    {
        await using ServerUnderTest server = await ServerUnderTest.StartAsync(program);
        await H2Load.CallAsync(server, "KV/Put", Put);
        return await H2Load.RunAsync(server, request is PutRequest ? "KV/Put" : "KV/Range", request, connections, streams, requests);
    }

    private static async Task<LoadResult> RedisAsync(string command, int connections, int pipeline, int requests)
    {
        using var folder = new TempFolder();
        string port = $"{FreePorts.Take(1)[0]}";
        string[] flags = ["--bind", "127.0.0.1", "--port", port, "--dir", folder["."], "--save", "", "--appendonly", "yes", "--appendfsync", "always"];
        using Process redis = Process.Start(new ProcessStartInfo("redis-server", flags) { RedirectStandardOutput = true })!;
        try
        {
            for (string line = ""; !line.Contains("Ready to accept", StringComparison.Ordinal);)
            {
                line = await redis.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException($"Redis did not start: {line}");
            }

            var cost = new ProcessCost(redis.Id);
            await LoadAsync("set", requests / 5);
            TimeSpan cpu = cost.Cpu;

            // The columns are: command, requests a second, mean, least, median.
            double[] figures = [.. (await LoadAsync(command, requests)).Trim().Split('\n')[^1].Split(',').Skip(1).Select(static cell => double.Parse(cell.Trim('"'), CultureInfo.InvariantCulture))];
            return new LoadResult(requests, requests / figures[0], cost.Cpu - cpu, [figures[3]]);
        }
        finally
        {
            redis.Kill(entireProcessTree: true);
            await redis.WaitForExitAsync();
        }

        Task<string> LoadAsync(string test, int count) =>
            Generator.RunAsync("redis-benchmark", ["-p", port, "--csv", "-d", "256", "-t", test, "-n", $"{count}", "-c", $"{connections}", "-P", $"{pipeline}"]);
    }
}
