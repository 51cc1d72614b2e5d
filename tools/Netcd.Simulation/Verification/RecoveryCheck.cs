using Netcd.Core.Host.Offline;
using Netcd.Core.Runtime.World;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.World;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Simulation.Verification;

/// <summary>
/// At random moments takes what a power failure would leave of some machines, and recovers a cluster from it. Where the recovery says that nothing is lost,
/// it must have every revision that any member had applied.
/// </summary>
internal sealed class RecoveryCheck(SimCluster cluster, Random random)
{
    private const int Moments = 6;
    private const string Recovered = "/db";

    private readonly List<(MemoryDisk Disk, string[] Directories, long Revision)> _disasters = [];

    /// <summary>Picks the moments within the time from now on.</summary>
    public void Begin(TimeSpan length)
    {
        for (int i = 0; i < Moments; i++)
        {
            cluster.Schedule.Add(length * random.NextDouble(), Collect);
        }
    }

    /// <summary>Recovers from each.</summary>
    public void Judge()
    {
        foreach ((MemoryDisk disk, string[] directories, long applied) in _disasters)
        {
            try
            {
                Judge(disk, new ClusterRecovery([.. directories.Select(directory => Survivor.Read(disk, directory))]), applied);
            }
            catch (Exception e) when (e is IOException or OfflineException)
            {
                cluster.Violations.Add("recovery", e.Message);
            }
        }
    }

    private void Collect()
    {
        var disk = new MemoryDisk();
        SimMachine[] survivors = [.. cluster.Machines.OrderBy(_ => random.Next()).Take(random.Next(1, cluster.Count + 1))];
        foreach (SimMachine machine in survivors)
        {
            MemoryDisk left = machine.Disk.Clone();
            left.Crash(random);
            foreach (string folder in (string[])["member/snap", "member/wal"])
            {
                disk.CreateDirectory($"/{machine.Name}/{folder}");
                foreach (string name in left.List($"/data/{folder}"))
                {
                    using IDiskFile from = left.Open($"/data/{folder}/{name}", OpenMode.Read);
                    using IDiskFile to = disk.Open($"/{machine.Name}/{folder}/{name}", OpenMode.CreateNew);
                    from.CopyTo(to);
                }
            }
        }

        _disasters.Add((disk, [.. survivors.Select(static machine => "/" + machine.Name)], cluster.Truth.Newest));
    }

    private void Judge(MemoryDisk disk, ClusterRecovery recovery, long applied)
    {
        if (recovery.Survivors.FirstOrDefault(static survivor => survivor.Problem.Length > 0) is { } refused)
        {
            cluster.Violations.Add("recovery", $"{refused.Directory} has only lost power, but is refused: {refused.Problem}");
        }
        else if (recovery.Survivors.Count > cluster.Count / 2 && !recovery.IsComplete)
        {
            cluster.Violations.Add("recovery", "a majority has survived, yet writes are said to be lost");
        }

        long revision = new ToolWorld(new SimSchedule(random.Next()), disk).WriteDatabase(recovery);
        if (recovery.IsComplete && (revision < applied || !DatabaseFile.HasPairsOf(cluster.Truth, applied, disk, Recovered)))
        {
            cluster.Violations.Add("recovery loses nothing", $"{recovery.Best} gives revision {revision}, and not the pairs of revision {applied}");
        }
    }

    private sealed class ToolWorld(SimSchedule schedule, MemoryDisk disk) : PlainWorld, IToolWorld
    {
        private readonly SimWorld _world = new(schedule, disk);

        public override TimeProvider Clock => _world.Clock;

        public override IDisk Disk => _world.Disk;

        public override Random Random => _world.Random;

        public override void FillSecret(Span<byte> buffer) => _world.FillSecret(buffer);

        public override ILoop CreateLoop(string name, Action turn, Action<Exception> onFault, LoopWaits waits = LoopWaits.Never) => _world.CreateLoop(name, turn, onFault, waits);

        public override void RunInBackground(string name, Action work) => _world.RunInBackground(name, work);

        public void Run(Func<bool> until) => schedule.TryRun(until, TimeSpan.FromMinutes(1));

        public override bool Block(Task task, TimeSpan limit) => schedule.TryRun(() => task.IsCompleted, limit);

        /// <summary>What the member awaits while it starts must go on in this world too.</summary>
        public long WriteDatabase(ClusterRecovery recovery)
        {
            SynchronizationContext? outer = SynchronizationContext.Current;
            SynchronizationContext.SetSynchronizationContext(_world.Context);
            try
            {
                return recovery.WriteDatabase(this, Recovered).Revision;
            }
            finally
            {
                SynchronizationContext.SetSynchronizationContext(outer);
            }
        }
    }
}
