using Netcd.Bench.Load;
using Netcd.Bench.Servers;

namespace Netcd.Bench.Latency;

/// <summary>Runs the parts of <c>--latency</c> and writes their Markdown tables.</summary>
internal static class LatencyRun
{
    private const int RenewalsPerSecond = 1_000;

    private static readonly string[] Parts = ["maintenance", "join"];

    /// <exception cref="ArgumentException">No part has such a name, or the report cannot be written.</exception>
    public static async Task RunAsync(BenchOptions options)
    {
        if (!Parts.Any(options.Selects))
        {
            throw new ArgumentException($"--rows: the parts of --latency are {string.Join(", ", Parts)}");
        }

        await using StreamWriter? file = OpenReport(options.Out);
        TextWriter output = file ?? Console.Out;
        if (options.Selects("maintenance"))
        {
            var maintenance = new MaintenanceLatency();
            for (int round = 0; round < options.Rounds; round++)
            {
                await OnNewClusterAsync(
                    options.Netcd, options.Sizes, data => maintenance.RunAsync(data, RenewalsPerSecond));
            }

            output.WriteLine($"Maintenance at {RenewalsPerSecond:N0} renewals per second:\n\n{maintenance}");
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
