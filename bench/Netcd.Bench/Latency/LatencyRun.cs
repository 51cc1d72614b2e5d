using Netcd.Bench.Load;
using Netcd.Bench.Servers;

namespace Netcd.Bench.Latency;

/// <summary>Runs the parts of <c>--latency</c> and writes their Markdown tables.</summary>
internal static class LatencyRun
{
    private static readonly string[] Parts = ["capacity", "maintenance", "join"];

    /// <exception cref="ArgumentException">No part has such a name, or the report cannot be written.</exception>
    public static async Task RunAsync(BenchOptions options)
    {
        if (!Parts.Any(options.Selects))
        {
            throw new ArgumentException($"--rows: the parts of --latency are {string.Join(", ", Parts)}");
        }

        await using StreamWriter? file = OpenReport(options.Out);
        TextWriter output = file ?? Console.Out;
        if (options.Selects("capacity") || options.Selects("maintenance"))
        {
            var netcd = new CapacitySearch("netcd", options.Sizes);
            await FindCapacityAsync(netcd, options, output);
            if (options.Selects("maintenance"))
            {
                int rate = Math.Max(CapacitySearch.MinRate, (int)new Spread(netcd.Rounds).Median / 2);
                var maintenance = new MaintenanceLatency();
                for (int round = 0; round < options.Rounds; round++)
                {
                    await OnNewClusterAsync(options.Netcd, options.Sizes, data => maintenance.RunAsync(data, rate));
                }

                output.WriteLine($"Maintenance at {rate:N0} renewals per second:\n\n{maintenance}");
            }
        }

        if (options.Selects("join"))
        {
            output.WriteLine("| Round trip (ms) | etcd (s) | netcd (s) | Ratio |\n|---:|---:|---:|---:|");
            foreach (int delay in (int[])[0, 60])
            {
                Spread etcd = await JoinTime.MeasureAsync(options.Real, TimeSpan.FromMilliseconds(delay), options);
                Spread netcd = await JoinTime.MeasureAsync(options.Netcd, TimeSpan.FromMilliseconds(delay), options);
                output.WriteLine(
                    $"| {delay} | {etcd.Text("0.0")} | {netcd.Text("0.0")} | {netcd.Median / etcd.Median:0.00} |");
            }
        }
    }

    private static async Task FindCapacityAsync(CapacitySearch netcd, BenchOptions options, TextWriter output)
    {
        CapacitySearch[] servers = options.Selects("capacity") ? [new("etcd", options.Sizes), netcd] : [netcd];
        for (int round = 0; round < options.Rounds; round++)
        {
            foreach (CapacitySearch server in servers)
            {
                await OnNewClusterAsync(server == netcd ? options.Netcd : options.Real, options.Sizes, server.RunAsync);
            }
        }

        output.WriteLine($"| Server | Renewals per second with p99 ≤ {CapacitySearch.TargetMilliseconds} ms |");
        output.WriteLine("|---|---:|");
        output.WriteLine(
            string.Concat(servers.Select(static s => $"| {s.Name} | {new Spread(s.Rounds).Text("N0")} |\n")));
        if (options.Out is { } path)
        {
            await File.WriteAllTextAsync(Path.ChangeExtension(path, "svg"), LatencyChart.Of(servers));
        }
    }

    private static async Task OnNewClusterAsync(string program, Sizes sizes, Func<KubernetesData, Task> measure)
    {
        await using KubernetesCluster cluster = await KubernetesCluster.StartAsync(program, members: 3);
        await cluster.Processes.RunAsync(async () => await measure(await KubernetesData.CreateAsync(cluster, sizes)));
    }

    private static StreamWriter? OpenReport(string? path)
    {
        try
        {
            return path is null ? null : new StreamWriter(path) { AutoFlush = true };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ArgumentException($"--out: {e.Message}", e);
        }
    }
}
