using Netcd.Primitives;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;
using Netcd.Simulation.Stories;
using Netcd.Simulation.Verification;
using Netcd.Simulation.Workloads;
using Netcd.Simulation.World;

namespace Netcd.Simulation.Runs;

/// <summary>One run: a cluster starts, clients work while faults happen, everything is healed, and every promise is checked.</summary>
internal sealed class SimulationRun
{
    // A member announces itself before it serves; rare branches may lose a request several times, and each waits to its limit.
    private const int AnnouncementsBeforeServing = 15;

    private readonly RunOptions _options;
    private readonly SimCluster _cluster;
    private readonly SimStage _stage;
    private readonly FaultInjector _faults;
    private readonly IReadOnlyList<Fault> _plan;
    private readonly TimeSpan _length;
    private readonly RareBranches _rareBranches;
    private readonly BackupCheck? _backups;
    private readonly RecoveryCheck? _recoveries;
    private readonly AvailabilityWorkload? _availability;
    private readonly ProgressWorkload? _progress;

    /// <summary>Draws everything that the seed decides; nothing runs before <see cref="Run"/>.</summary>
    public SimulationRun(RunOptions options)
    {
        _options = options;
        Profile profile = options.Profile;
        var seeds = new SeedStreams(options.Seed);
        var schedule = new SimSchedule(seeds.Next());
        var draw = new Random(seeds.Next());
        int members = profile.Sizes[draw.Next(profile.Sizes.Count)];
        _length = options.Length ?? profile.Length;

        // Rare branches lose requests on purpose.
        bool takesRareBranches = options.TakesRareBranches
            && profile is { ChecksAvailability: false, HasMishaps: false, Distance: DistanceKind.None }
            && profile is { HasBackupHistories: false, Story: null };
        _rareBranches = new RareBranches(new Random(seeds.Next()), takesRareBranches, profile.Branches);
        // From a stream of their own, so that everything else stays what the seed has always drawn.
        var releases = new Random(new SeedStreams(~options.Seed).Next());
        bool servesV2 = profile.V2Clients > 1 || (profile.V2Clients == 1 && releases.Next(2) == 0);
        ClusterSettings settings = ClusterSettings.Draw(draw, members) with
        {
            // Every threshold of the scheduler follows from the memory.
            Memory = profile.Memory + (profile.Memory < int.MaxValue ? draw.Next(2 * (int)profile.Memory) : 0),
            Releases = ReleaseMix.Draw(releases, members, servesV2, profile.ReleaseOperators > 0),
            Heals = profile.Faults.Contains(FaultKind.WipeDisk) || profile.Faults.Contains(FaultKind.WipeInOutage),
        };
        settings = profile.ChecksAvailability ? AvailabilityWorkload.Suitable(settings) : settings;
        if (profile.Distance != DistanceKind.None)
        {
            bool isCongested = profile.Distance == DistanceKind.Congested
                || (profile.Distance == DistanceKind.LosesLeader && draw.Next(3) == 0);
            settings = Geography.Draw(draw, isCongested).Tune(settings, draw);
        }

        if (profile.Faults.Contains(FaultKind.Damage))
        {
            bool isWithEtcd = draw.Next(4) == 0;
            settings = settings with
            {
                Heals = true,
                ScrubInterval = TimeSpan.FromSeconds(1 + draw.Next(4)),
                RepairsAsWithEtcd = isWithEtcd,
                CatchUpEntries = isWithEtcd ? Math.Min(settings.CatchUpEntries, 100) : settings.CatchUpEntries,
            };
        }

        if (profile.HasSlowRepairs)
        {
            // Only databases are damaged, and rejoining would hide a repair that leaves the WAL unusable.
            string loop = draw.Next(2) == 0 ? "wal" : "raft";
            settings = settings with { SlowRepairLoop = loop, SnapshotCount = 5, Heals = false };
        }

        if (profile.EndsWithWideDamage)
        {
            // A damaged leader sends no snapshot, so the log must be as long as usual for stopped members to catch up.
            settings = settings with { ScrubInterval = TimeSpan.FromSeconds(1 + draw.Next(4)), CatchUpEntries = 5000 };
        }

        settings = profile.HasUnevenTimeouts ? UnevenTimeouts.Draw(settings, draw) : settings;
        settings = profile.FillsDatabase ? FullDatabase.Draw(settings, draw) : settings;
        settings = profile.LosesSite ? SiteLoss.Suitable(settings) : settings;
        settings = profile.HasMishaps ? Mishaps.Suitable(settings) : settings;
        settings = profile.HasRestores ? RepeatedRestores.Suitable(settings) : settings;
        settings = profile.HasBackupHistories ? BackupHistories.Suitable(settings) : settings;
        settings = profile.Story is null ? settings : StoryCluster.Suitable(settings);

        var starts = new Random(new SeedStreams(-options.Seed).Next());
        settings = settings with
        {
            ChecksAtStart = starts.Next(4) == 0,
            LeavesOldMarkers = starts.Next(3) == 0
                && (profile.LosesSite || profile.HasMishaps || profile.Faults.Contains(FaultKind.Damage)),
        };
        _cluster = new SimCluster(schedule, settings, new Trace(schedule, options.Trace), _rareBranches);
        foreach (SimMachine machine in _cluster.Machines)
        {
            machine.Disk.HasWindowsRules = profile.HasWindowsDisks;
        }

        _plan = FaultPlan.Draw(draw, profile.Faults, profile.FaultRate, profile.Length, members);
        _faults = new FaultInjector(_cluster, [.. _plan.Where((_, i) => options.Faults?.Contains(i) ?? true)], new Random(seeds.Next()));
        _stage = new SimStage(_cluster, new Random(seeds.Next()));
        _backups = profile.ChecksBackups ? new BackupCheck(_cluster, new Random(seeds.Next())) : null;
        _recoveries = profile.ChecksRecovery ? new RecoveryCheck(_cluster, new Random(seeds.Next())) : null;
        _availability = profile.ChecksAvailability ? new AvailabilityWorkload(_stage, new Random(seeds.Next())) : null;
        if (profile.Distance != DistanceKind.None)
        {
            LeaderLoss? loss = profile.Distance == DistanceKind.LosesLeader ? new LeaderLoss(_cluster, draw) : null;
            _progress = new ProgressWorkload(_stage, new Random(seeds.Next()), loss);
        }
    }

    /// <summary>Runs to the end, or to the first promise that does not hold.</summary>
    public RunResult Run()
    {
        try
        {
            Play();
        }
        catch (Exception e) when (e is InvariantViolationException or InvalidOperationException or IOException)
        {
            _cluster.Violations.Add("simulation", e.ToString());
        }

        SimSchedule schedule = _cluster.Schedule;
        return new RunResult(
            _options,
            _cluster.Settings,
            _plan,
            [.. _cluster.Violations.All.Select(violation => Evidence.Explain(violation, _stage.Record))],
            TimeSpan.FromTicks(schedule.Now),
            schedule.Steps,
            _stage.Record.Count(static o => o.Succeeded),
            _cluster.Truth.Newest,
            schedule.Digest)
        {
            RareBranches = _rareBranches,
        };
    }

    private void Play()
    {
        _cluster.Trace.Line("run", $"{_options.Profile.Name} seed {_options.Seed}: {_cluster.Settings}, rare branches: {_rareBranches}");
        if (_options.Profile.Story is { } story)
        {
            story(_cluster, _options.Seed);
            return;
        }

        if (_options.Profile.HasMishaps)
        {
            new Mishaps(_cluster, new Random(_cluster.Schedule.Random.Next())).Run();
            return;
        }

        if (_options.Profile.HasRestores)
        {
            new RepeatedRestores(_cluster, new Random(_cluster.Schedule.Random.Next())).Run();
            return;
        }

        if (_options.Profile.HasBackupHistories)
        {
            new BackupHistories(_cluster, new Random(_cluster.Schedule.Random.Next())).Run();
            return;
        }

        TimeSpan startLimit = AnnouncementsBeforeServing * _cluster.Settings.RequestLimit;
        if (_options.Profile.ReleaseOperators > 0)
        {
            var random = new Random(new SeedStreams(_options.Seed ^ int.MaxValue).Next());
            new UnusualStart(_cluster, random, condition => Wait(condition, startLimit, "start")).Run();
        }
        else
        {
            _cluster.StartAll();
        }

        if (!Wait(() => _cluster.Machines.All(static m => m.IsServing), startLimit, "start"))
        {
            return;
        }

        new Cast(_options.Profile, _stage).Begin();
        _faults.Begin();
        if (_options.Profile.HasUnevenTimeouts)
        {
            UnevenTimeouts.Begin(_cluster);
        }

        _availability?.Begin();
        _progress?.Begin();
        _backups?.Begin(_length);
        _recoveries?.Begin(_length);
        if (_options.Profile.LosesSite)
        {
            var loss = new SiteLoss(_cluster, new Random(_cluster.Schedule.Random.Next()));
            loss.Begin();

            // Injected timeouts can fail every attempt of a busy member to publish itself.
            _cluster.Schedule.Add(TimeSpan.FromMinutes(2), () => _rareBranches.IsOver = true);
            Wait(() => loss.IsOver, TimeSpan.FromMinutes(3), "the takeover");
        }

        TimeSpan length = _options.Length ?? _progress?.Length ?? _length;
        length += _availability?.Extension ?? TimeSpan.Zero;
        _cluster.Schedule.TryRun(() => _cluster.Violations.Any || _progress is { IsDone: true }, length);
        if (!_cluster.Violations.Any && length >= _progress?.Length)
        {
            _progress.Judge();
        }

        if (_cluster.Violations.Any)
        {
            return;
        }

        _faults.Heal();
        _rareBranches.IsOver = true;
        _stage.IsOver = true;
        if (_options.Profile.FillsDatabase)
        {
            FullDatabase.RaiseQuota(_cluster, _stage);
        }

        if (new CalmPhase(_cluster, _stage, Wait).Run() && (_backups is null || Wait(_backups.IsUpToDate, TimeSpan.FromMinutes(2), "backups that are up to date")))
        {
            Judge();
            if (_options.Profile.EndsWithWideDamage && !_cluster.Violations.Any)
            {
                new WideDamagePhase(_cluster, _stage, new Random(_cluster.Schedule.Random.Next()), Wait).Run();
            }
        }
    }

    private void Judge()
    {
        Violations violations = _cluster.Violations;
        Judgement.Run(_stage);
        _backups?.Judge();
        _recoveries?.Judge();
        AuthCheck.Run(_stage.Rights, _stage.Record, violations);
        if (_stage.V2Record.Count > 0)
        {
            new V2Check(_cluster.Machines.First(static m => m.Member is not null).Member!.V2.Store.Save(), violations).Run(_stage.V2Record, _stage.V2Waits);
        }
    }

    /// <returns>False when the condition did not come to hold, which is a violation, or another promise broke.</returns>
    private bool Wait(Func<bool> condition, TimeSpan limit, string what)
    {
        bool held = _cluster.Schedule.TryRun(() => _cluster.Violations.Any || condition(), limit);
        if (!held)
        {
            _cluster.Violations.Add("liveness", $"{what}: not within {limit.TotalSeconds:F1}s; {string.Join("; ", _cluster.Machines.Select(static m => m.Describe()))}");
        }

        return held && !_cluster.Violations.Any;
    }
}
