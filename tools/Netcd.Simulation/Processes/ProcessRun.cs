using Netcd.Processes;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Runs;
using Netcd.Simulation.Workloads;
using Netcd.Simulation.World;

namespace Netcd.Simulation.Processes;

/// <summary>
/// One run on a new cluster of real processes. The seed determines the faults and requests but not their timing, so a
/// run cannot be repeated exactly.
/// </summary>
internal sealed class ProcessRun
{
    private readonly RunOptions _options;
    private readonly Toolset _server;
    private readonly RealTimeline _time = new();
    private readonly int _members;
    private readonly IReadOnlyList<Fault> _plan;
    private readonly Random _draw;

    /// <summary>Draws the cluster size and the faults. Nothing starts before <see cref="Run"/>.</summary>
    /// <param name="options">The profile and the seed.</param>
    /// <param name="server">The program of the members.</param>
    public ProcessRun(RunOptions options, Toolset server)
    {
        _options = options;
        _server = server;
        _draw = new Random(options.Seed);
        _members = options.Profile.Sizes[_draw.Next(options.Profile.Sizes.Count)];
        _plan =
        [
            .. FaultPlan.Draw(_draw, options.Profile.Faults, options.Profile.FaultRate, Length, _members)
                .Where((_, i) => options.Faults?.Contains(i) ?? true),
        ];
    }

    private TimeSpan Length => _options.Length ?? _options.Profile.Length;

    /// <summary>Runs to the end.</summary>
    /// <exception cref="IOException">The machine does not allow what the profile needs.</exception>
    public RemoteResult Run()
    {
        RemoteResult? result = null;
        _time.Run(async () => result = await PlayAsync());
        return result!;
    }

    private async Task<RemoteResult> PlayAsync()
    {
        List<SmallDisk> disks = [];
        try
        {
            if (_plan.Any(static f => f.Kind == FaultKind.FullDisk))
            {
                disks.AddRange(Enumerable.Range(0, _members).Select(static _ => new SmallDisk()));
            }

            // Relays and logs work on threads of their own.
            ClusterOptions options = ClusterOptions(disks);
            await using ProcessCluster cluster = await Task.Run(() => ProcessCluster.StartAsync(options));
            var target = new ProcessTarget(cluster, _time, _options.Trace);
            var stage = new Stage(target, new Random(_draw.Next()))
            {
                CompactsAhead = 0,
                ReadsPastInWrites = _server.Name == "netcd",
            };
            var faults = new ProcessFaults(target, _plan, disks, new Random(_draw.Next()));
            return await new RemoteRun(target, stage).RunAsync(_options.Profile, Length, faults);
        }
        finally
        {
            disks.ForEach(static d => d.Dispose());
        }
    }

    private ClusterOptions ClusterOptions(List<SmallDisk> disks)
    {
        // etcd 3.6 has both spellings of these flags, and 3.7 only the new one.
        bool isNewer = Version.TryParse(_server.Name, out Version? version) && version >= new Version(3, 6);
        string prefix = isNewer ? "--" : "--experimental-";
        string[] flags =
        [
            "--snapshot-count", Draw("50", "100", "1000"),
            prefix + "watch-progress-notify-interval", "100ms",

            // Small batches make a compaction last long enough to meet a crash.
            prefix + "compaction-batch-limit", Draw("1", "4", "1000"),
        ];

        // A single member waits for an election after each restart, and cannot lose one.
        var heartbeat = TimeSpan.FromMilliseconds(_members == 1 ? 10 : 100);
        return new ClusterOptions
        {
            Kinds = [.. Enumerable.Repeat(_server, _members)],
            HasRelays = true,
            DataDirectories = disks.Count == 0 ? null : [.. disks.Select(static d => d.DataDirectory)],
            Arguments = _ => flags,
            Heartbeat = heartbeat,
            Election = 10 * heartbeat,
        };
    }

    private string Draw(params string[] values) => values[_draw.Next(values.Length)];
}
