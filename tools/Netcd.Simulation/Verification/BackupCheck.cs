using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host;
using Netcd.Core.Host.Offline;
using Netcd.Simulation.Cluster;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Verification;

/// <summary>Lets every member back up to one store, notes what members hold at random moments, and restores those moments at the end.</summary>
internal sealed class BackupCheck
{
    private const int Moments = 50;
    private const string Restored = "/db";
    private const string Location = "/backup";

    private readonly SimCluster _cluster;
    private readonly Random _random;
    private readonly BackupArchive _archive;
    private readonly BackupSchedule _schedule;
    private readonly Dictionary<SimMachine, BackupRecorder> _recorders = [];
    private readonly List<Moment> _moments = [];

    public BackupCheck(SimCluster cluster, Random random)
    {
        (_cluster, _random) = (cluster, random);
        _archive = new BackupArchive(new FolderStore(cluster.BackupDisk, Location), BackupKey.None);
        _schedule = new BackupSchedule
        {
            Interval = TimeSpan.FromMilliseconds(random.Next(100, 800)),
            FullInterval = TimeSpan.FromSeconds(random.Next(3, 20)),
            MaxBacklogBytes = random.Next(2) == 0 ? 50_000 : 1 << 28,
        };
        _schedule = _schedule with { ProofInterval = _schedule.FullInterval / 2 };
        cluster.MemberServes = machine =>
        {
            BackupRecorder recorder = SimRecorder.Of(machine, _archive, _schedule, new MemberLog(machine, cluster));
            _recorders[machine] = recorder;
            recorder.Start();
        };
    }

    /// <summary>Picks the moments within the time from now on.</summary>
    public void Begin(TimeSpan length)
    {
        for (int i = 0; i < Moments; i++)
        {
            _cluster.Schedule.Add(length * _random.NextDouble(), () => Note(_cluster.Machines[_random.Next(_cluster.Count)]));
        }
    }

    /// <summary>Whether every member says that its backup is well and has the newest revision.</summary>
    public bool IsUpToDate() =>
        _recorders.Values.All(it => !it.Status.IsFailing && it.Status.Revision == _cluster.Truth.Newest);

    /// <summary>Restores, after the store too has lost its power.</summary>
    public void Judge()
    {
        if (_recorders.Keys.FirstOrDefault(machine => _recorders[machine].Status.Losses > 0) is { } alarmed)
        {
            _cluster.Violations.Add("no false alarm", $"{alarmed.Name} says that its intact backup cannot be restored");
        }

        _cluster.BackupDisk.Crash(_random);
        try
        {
            var catalog = BackupCatalog.Read(_archive.Store);
            Chain[] chains = [.. catalog.Chains];

            // However the calendars differ, the members have one history, so the operator never has to choose.
            Restore(new RestoreTarget(), [new RestoreTarget().ChooseFrom(catalog, _archive)], _cluster.Truth.Newest);
            foreach ((int index, Chain chain) in chains.Index())
            {
                var disk = new MemoryDisk();
                new ChainCheck(new ChainReplay(_archive, disk), disk, "/scratch").Run(chain, chains.ElementAtOrDefault(index + 1));
                long revision = _random.NextInt64(chain.Copy.Revision, chain.LastRevision + 1);
                Restore(new RestoreTarget(Revision: revision), [chain], revision);
            }

            // After a jump of its calendar, a member's times are not those of the moments.
            _moments.Where(static moment => moment.Machine.CalendarOffset == TimeSpan.Zero).ToList().ForEach(moment => Judge(moment, chains));
            new BackupLosses(_cluster, _random, Location).Run(IsUpToDate);
            new BackupSuccessor(_cluster, _random, Location).Run();
            SimMachine proving = _cluster.Machines[_random.Next(_cluster.Count)];
            new BackupProofCheck(_cluster, _random, proving).Run(_recorders[proving]);
        }
        catch (Exception e) when (e is IOException or OfflineException)
        {
            _cluster.Violations.Add("backup restores", e.Message);
        }
    }

    private void Note(SimMachine machine)
    {
        if (machine is not { IsServing: true, Member: EtcdMember member })
        {
            return;
        }

        long stored = Chain.AllIn(_archive.Store).Where(chain => chain.Timeline.MemberId == member.MemberId).Max(static chain => (long?)chain.LastRevision) ?? 0;
        BackupStatus status = _recorders[machine].Status;
        if (status.Revision > stored)
        {
            _cluster.Violations.Add("no silent gap", $"{machine.Name} says that revision {status.Revision} is backed up; the store has {stored}");
        }

        // Without any key, HashKV depends on how far a compaction has come.
        uint? hash = member.Store.LiveKeys > 0 ? member.Store.HashKv(0).Hash : null;
        var moment = new Moment(machine, _cluster.Schedule.Now, machine.Process!.Clock.GetUtcNow(), member.Store.CurrentRevision, hash, DatabaseFile.RecordsOf(member.Backend));
        ulong applied = member.Backend.ConsistentIndex;

        // Another event of the same tick may still apply something.
        _cluster.Schedule.Add(TimeSpan.FromTicks(1), () => _moments.AddRange(member.Backend.ConsistentIndex == applied ? [moment] : []));
    }

    private void Judge(Moment moment, Chain[] chains)
    {
        Chain[] covering = [.. chains.Where(chain => chain.Timeline.MemberId == moment.Machine.MemberId && chain.Periods().Any(period => period.From <= moment.Time && moment.Time <= period.To))];
        if (covering.Length == 0)
        {
            return;
        }

        MemoryDisk disk = Restore(new RestoreTarget(moment.Time), covering, moment.Revision);
        uint hash = HistoryHash.Read(disk, Restored, 0, NullLog.Instance).Hash;
        string records = DatabaseFile.RecordsOf(disk, Restored);
        if (hash != (moment.Hash ?? hash) || records != moment.Records)
        {
            _cluster.Violations.Add("backup equals history", $"{moment.Machine.Name} had {moment.Hash} {moment.Records} at {moment.Time:O}; restored: {hash} {records}");
        }

        long longAgo = moment.At - (_schedule.Interval + TimeSpan.FromSeconds(7)).Ticks;
        if (moment.Revision < _cluster.Truth.Newest && _cluster.Truth.At(moment.Revision + 1).AppliedAt < longAgo)
        {
            _cluster.Violations.Add("no silent gap", $"the backup of {moment.Machine.Name} claims {moment.Time:O} with revision {moment.Revision}, which was long outdated");
        }
    }

    private MemoryDisk Restore(RestoreTarget target, Chain[] chains, long expected)
    {
        var disk = new MemoryDisk();
        (long revision, _) = new ChainReplay(_archive, disk).WriteTo(Restored, target.ChooseFrom(chains), target);
        _cluster.Trace.Line("backup", $"{target} is revision {revision}");
        if (revision != expected || !DatabaseFile.HasPairsOf(_cluster.Truth, expected, disk, Restored))
        {
            _cluster.Violations.Add("backup equals history", $"{target} gives revision {revision}, and not the pairs of revision {expected}");
        }

        return disk;
    }

    private sealed record Moment(SimMachine Machine, long At, DateTimeOffset Time, long Revision, uint? Hash, string Records);
}
