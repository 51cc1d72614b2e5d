using System.Net;
using Netcd.Bench.Load;
using Netcd.Bench.Servers;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.Bench.Scenarios;

/// <summary>Puts to three members, with small or large values, few or many clients, and a fast or slow disk.</summary>
internal static class OrdinaryScenarios
{
    private const int Members = 3;
    private const int FewClients = 8;
    private const int PodBytes = 15_000;

    /// <summary>A put waits for the sync that is running when it arrives, and then for its own.</summary>
    private const int SyncsPerPut = 2;

    /// <summary>Each member writes a value to its WAL and to its database, and all of them share one disk.</summary>
    private const int CopiesOnDisk = 2 * Members;

    private static readonly TimeSpan CommitTime = TimeSpan.FromMilliseconds(200);

    public static IEnumerable<Scenario> Of(Sizes sizes) =>
        from delay in (int[])[0, 5]
        from valueBytes in (int[])[256, PodBytes, 500_000]
        from clients in (int[])[FewClients, 200]
        select Puts(delay, valueBytes, clients, sizes.OrdinaryTime);

    private static Scenario Puts(int delay, int valueBytes, int clients, TimeSpan time)
    {
        string size = valueBytes < 1000 ? $"{valueBytes} B" : $"{valueBytes / 1000} KB";
        var throughput = new Target(Metric.PerSecond, 1.5) { Alternative = new(Metric.Share, 80, IsAbsolute: true) };
        var row = new Row(
            $"random put {size}, {clients} clients, {(delay == 0 ? "disk as is" : $"syncs +{delay} ms")}",
            Section.Ordinary,
            valueBytes == PodBytes ? [throughput, new(Metric.Cpu, 1.0 / 3)] : [throughput]);
        return new Scenario([row], async trial =>
        {
            using var directory = new TempFolder();
            string program = delay == 0 ? trial.Program : SlowSyncs.Wrap(trial.Program, delay, directory);

            // Otherwise, this server's syncs would wait for the removal of the previous server's files.
            await Generator.RunAsync("sync", ["--file-system", directory.Path]);
            await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
            {
                Kinds = [.. Enumerable.Repeat(new Toolset(program, program, "", null), Members)],
                Arguments = static _ => ["--quota-backend-bytes=8589934592"],
            });
            IPEndPoint[] members = [.. cluster.Members.Select(static m => IPEndPoint.Parse(m.Process.Endpoint))];
            var cost = new ProcessCost([.. cluster.Members.Select(static m => m.Process.ProcessId)]);

            await PutAsync(FewClients, time / 15);
            (TimeSpan cpu, double written) = (cost.Cpu, await WrittenAsync());
            LoadResult load = await PutAsync(clients, time);
            double limit = Math.Min(
                1000 * clients / (SyncsPerPut * (trial.Disk.SyncMilliseconds + delay)),
                trial.Disk.BytesPerSecond / (CopiesOnDisk * valueBytes));
            trial.Record(row, load with { Cpu = cost.Cpu - cpu }, cost);
            trial.Record(row, Metric.Written, (await WrittenAsync() - written) / (load.Operations * valueBytes));
            trial.Record(row, Metric.Limit, limit);
            trial.Record(row, Metric.Share, 100 * load.PerSecond / limit);

            async Task<double> WrittenAsync() => await DiskWrites.ReadAsync(directory.Path) ?? cost.WrittenBytes;

            // The cost of the puts is complete only when every member has applied them and committed its database.
            async Task<LoadResult> PutAsync(int inFlight, TimeSpan duration)
            {
                LoadResult result = await RandomPuts.RunAsync(members, inFlight, valueBytes, duration);
                await cluster.HealthyAsync();
                await Task.Delay(CommitTime);
                await Generator.RunAsync("sync", ["--file-system", directory.Path]);
                return result;
            }
        })
        { MaxRounds = 3 };
    }
}
