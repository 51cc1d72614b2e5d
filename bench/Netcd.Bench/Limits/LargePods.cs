using System.Diagnostics;
using Netcd.Bench.Load;
using Netcd.Bench.Servers;
using Netcd.Processes;
using Netcd.Protocol.Rpc;

namespace Netcd.Bench.Limits;

/// <summary>Measures one member with a large database of pods under the Kubernetes load and maintenance.</summary>
internal sealed class LargePods(KubernetesCluster cluster, LimitsTable table)
{
    /// <summary>A pod of 15 KB fills four pages of the database.</summary>
    private const int StoredPodBytes = 4 * 4096;

    /// <summary>Leaves room for the defragmentation's copy, the WAL, and the history that the load adds.</summary>
    private const double DiskPerDatabaseByte = 2.5;

    private const double MaxMegabytes = 1000;

    private static readonly TimeSpan Timeout = TimeSpan.FromHours(1);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    /// <summary>The load adds 0.5 GB per minute, so it could fill the disk during a long defragmentation.</summary>
    private static readonly TimeSpan MaxLoadTime = TimeSpan.FromMinutes(1);

    private ClusterMember Member => cluster.Processes.Members[0];

    private double Gigabytes => new FileInfo(Path.Combine(Member.Process.DataDirectory, "member/snap/db")).Length / 1e9;

    public static async Task RunAsync(BenchOptions options, LimitsTable table)
    {
        long free = new DriveInfo(Path.GetTempPath()).AvailableFreeSpace;
        double bytes = Math.Min(options.Sizes.PodGigabytes * 1e9, free / DiskPerDatabaseByte);
        Sizes sizes = options.Sizes.WithLargePods((int)(bytes / StoredPodBytes));
        Console.Error.WriteLine($"writing {sizes.Pods:N0} pods, about {bytes / 1e9:0.0} of {free / 1e9:0} GB free");
        await using KubernetesCluster cluster =
            await KubernetesCluster.StartAsync(options.Netcd, members: 1, LargeStore.Quota);
        await cluster.Processes.RunAsync(() => new LargePods(cluster, table).RunAsync(sizes));
    }

    private async Task RunAsync(Sizes sizes)
    {
        Task<KubernetesData> fill = KubernetesData.CreateAsync(cluster, sizes);
        await ObserveAsync("fill", fill);
        table.Add($"{sizes.Pods:N0} pods of 15 KB: database, GB", Gigabytes);
        KubernetesData data = await fill;
        await UnderLoadAsync(data, "load", () => Task.Delay(sizes.KubernetesTime));
        await data.AddHistoryAsync(sizes.ListedPods / 4);
        await UnderLoadAsync(data, "compaction", () => data.CompactAsync(waits: true));
        await UnderLoadAsync(data, "defragmentation", () =>
            Member.CallAsync("Maintenance/Defragment", new DefragmentRequest(), DefragmentResponse.Parser, Timeout));
        table.Add("defragmentation: database afterward, GB", Gigabytes);
        await Member.Process.KillAsync();
        await ObserveAsync("restart after SIGKILL", RestartAsync());
        await UnderLoadAsync(data, "load after the restart", () => Task.Delay(sizes.KubernetesTime));
    }

    private async Task RestartAsync()
    {
        try
        {
            await Member.RestartAsync();
        }
        catch (TimeoutException)
        {
            // The test library waits for only a minute, but a slower start is still a result.
            await Member.Process.Log.LineAsync("ready to serve client requests").WaitAsync(Timeout);
        }

        await cluster.Processes.HealthyAsync();
    }

    private async Task UnderLoadAsync(KubernetesData data, string phase, Func<Task> start)
    {
        using KubernetesLoad load =
            await KubernetesLoad.StartAsync(data, data.Sizes.RenewalsPerSecond, PodListing.Streamed);
        Task work = ObserveAsync(phase, start());
        (_, _, LoadResult updates, LoadResult lists) = await load.RunAsync(Task.WhenAny(work, Task.Delay(MaxLoadTime)));
        await work;
        table.Add($"{phase}: pod updates per second", updates.PerSecond);
        table.Add($"{phase}: p50 of a pod update, ms", updates.Percentile(0.5));
        table.Add($"{phase}: p99 of a pod update, ms", updates.Percentile(0.99));
        table.Add($"{phase}: mean list time, ms", lists.Latencies.Average());
    }

    /// <summary>Reports progress until the work ends, and then its duration and the member's peak memory.</summary>
    private async Task ObserveAsync(string phase, Task work)
    {
        var clock = Stopwatch.StartNew();
        TimeSpan progressDue = ProgressInterval;
        double peak = 0;
        do
        {
            // The kernel records a peak only for all resident memory, which includes the mapped database.
            await Task.WhenAny(work, Task.Delay(SampleInterval));
            peak = Math.Max(peak, cluster.Cost.OwnMegabytes);
            if (clock.Elapsed >= progressDue)
            {
                progressDue += ProgressInterval;
                Console.Error.WriteLine(
                    $"{phase}: {clock.Elapsed.TotalSeconds:0} s, database {Gigabytes:0.0} GB, peak {peak:N0} MB");
            }
        }
        while (!work.IsCompleted);

        await work;
        table.Add($"{phase}: seconds", clock.Elapsed.TotalSeconds);
        table.Add($"{phase}: peak RssAnon, MB", peak, MaxMegabytes);
    }
}
