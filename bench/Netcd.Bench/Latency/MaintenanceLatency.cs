using System.Text;
using Netcd.Bench.Load;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Bench.Latency;

/// <summary>Measures netcd's latency under the Kubernetes load while one maintenance task runs at a time.</summary>
internal sealed class MaintenanceLatency
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private readonly List<(string Task, double Seconds, double Write, double Read)> _results = [];

    /// <summary>Measures every task once. The cluster is of no use for other measurements afterward.</summary>
    public async Task RunAsync(KubernetesData data, int rate)
    {
        ProcessCluster cluster = data.Cluster.Processes;
        ClusterMember leader = await cluster.LeaderAsync();
        ClusterMember follower = cluster.Members.Last(member => member != leader);
        using var folder = new TempFolder();
        await MeasureAsync("None", () => Task.Delay(2 * data.Sizes.Settling), FillPurgedAsync(leader, data.Sizes));
        await data.AddHistoryAsync();
        await MeasureAsync("Compaction", () => data.CompactAsync(waits: true));
        await MeasureAsync("Defragmentation of the leader", () =>
            leader.CallAsync("Maintenance/Defragment", new DefragmentRequest(), DefragmentResponse.Parser, Timeout));
        await MeasureAsync("Snapshot from the leader", () => KeySpaceScenario.SaveAsync(leader.Channel));

        // A scrub saves the key index first, and at this rate it then does nothing more.
        await data.Cluster.RestartAsync(follower, "--scrub-interval=3s", "--scrub-rate=1");
        await MeasureAsync(
            "Index checkpoint of a follower", () => CheckpointSavedAsync(follower), CheckpointStartedAsync(follower));
        await data.Cluster.RestartAsync(follower, "--scrub-interval=1s");
        await MeasureAsync("Part of a follower's scrub", () => Task.Delay(data.Sizes.Settling));

        // On a fast disk, the first full copy ends before the load has warmed up, so the second one is measured.
        await data.Cluster.RestartAsync(
            follower, $"--backup-to={folder["backup"]}", "--backup-full-interval=10s", "--backup-proof-interval=0");
        await MeasureAsync(
            "Full backup of a follower",
            () => UntilAsync(() => SavedCopies(follower) > 1),
            UntilAsync(() => SavedCopies(follower) > 0 && StartedCopies(folder["backup"]) > 1));
        await data.Cluster.RestartAsync(follower);
        await MeasureAsync("Adding a learner", () => cluster.AddAsync(leader.Kind, isLearner: true));

        async Task MeasureAsync(string name, Func<Task> task, Task? started = null)
        {
            using KubernetesLoad load = await KubernetesLoad.StartAsync(data, rate);
            await load.RunAsync(started?.WaitAsync(Timeout) ?? Task.CompletedTask);
            (LoadResult writes, LoadResult reads, _, _) = await load.RunAsync(Task.Run(task).WaitAsync(Timeout));
            _results.Add((name, writes.Seconds, writes.Percentile(0.99), reads.Percentile(0.99)));
            Console.Error.WriteLine(
                $"{name} at {rate:N0}/s for {writes.Seconds:0.0} s: p99 {_results[^1].Write:0.0} ms for writes and "
                + $"{_results[^1].Read:0.0} ms for reads, longest write {writes.Percentile(1):0} ms");
        }
    }

    /// <summary>Returns a Markdown table of all rounds.</summary>
    public override string ToString()
    {
        var text = new StringBuilder("""
            | Task | Duration (s) | Write p99 (ms) | Relative | Read p99 (ms) | Relative |
            |---|---:|---:|---:|---:|---:|

            """);
        (double Write, double Read)? quiet = null;
        foreach (var task in _results.GroupBy(static result => result.Task))
        {
            var seconds = Spread.Of(task.Select(static result => result.Seconds));
            var write = Spread.Of(task.Select(static result => result.Write));
            var read = Spread.Of(task.Select(static result => result.Read));
            quiet ??= (write.Median, read.Median);
            text.AppendLine(
                $"| {task.Key} | {seconds.Median:0} | {write.Text("0")} | {write.Median / quiet.Value.Write:0.0} × "
                + $"| {read.Text("0")} | {read.Median / quiet.Value.Read:0.0} × |");
        }

        return text.ToString();
    }

    // Deleting the WAL segments of the fill stalls the disk, which would inflate the baseline. A small fill has none.
    private static async Task FillPurgedAsync(ClusterMember member, Sizes sizes)
    {
        await Task.WhenAny(member.Process.Log.LineAsync("\"purged\""), Task.Delay(8 * sizes.Settling));
        await Task.Delay(sizes.Settling);
    }

    private static Task<string> CheckpointSavedAsync(ClusterMember member) =>
        member.Process.Log.LineAsync("\"saved key index\"");

    private static Task CheckpointStartedAsync(ClusterMember member)
    {
        Task saved = CheckpointSavedAsync(member);
        string unfinished = Path.Combine(member.Process.DataDirectory, "member", "key-index.tmp");
        return UntilAsync(() => saved.IsCompleted || File.Exists(unfinished));
    }

    private static int StartedCopies(string backup) =>
        Directory.GetFiles(backup, "full-*", SearchOption.AllDirectories).Length;

    private static int SavedCopies(ClusterMember member) =>
        member.Process.Log.Lines.Count(static line => line.Contains("saved a full backup", StringComparison.Ordinal));

    private static async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(5);
        }
    }
}
