using Google.Protobuf;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Stores;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Verification;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Simulation.Runs;

/// <summary>
/// Causes two or three mishaps that Raft does not protect against. A service manager restarts every member that exits,
/// and the operator follows all advice literally, deleting whatever netcd calls deletable.
/// </summary>
internal sealed class Mishaps
{
    private readonly SimCluster _cluster;
    private readonly Random _random;
    private readonly BackupArchive _archive;
    private readonly LastCopyCheck _check;
    private readonly Dictionary<SimMachine, string> _lastErrors = [];

    public Mishaps(SimCluster cluster, Random random)
    {
        (_cluster, _random) = (cluster, random);
        _archive = new BackupArchive(new FolderStore(cluster.BackupDisk, "/backup"), BackupKey.None);
        _check = new LastCopyCheck(cluster, _archive);
    }

    /// <summary>
    /// Changes the settings of a run. The log stays long, because a member that receives a snapshot from a leader that
    /// was rolled back cannot know that it overwrites the last copy.
    /// </summary>
    public static ClusterSettings Suitable(ClusterSettings settings) => SiteLoss.Suitable(settings) with
    {
        MayFork = true,
        CatchUpEntries = 5000,
        SnapshotCount = 10_000,
        WalSegmentBytes = 100_000,
        StrictReconfiguration = false,
    };

    /// <summary>Runs the cluster until the last mishap has had its consequences.</summary>
    public void Run()
    {
        Action[] kinds = [RollBack, LoseVolumes, Remove, ForceNewCluster, TakeOver, StartWithWrongDate];
        Action[] chosen = _random.GetItems(kinds, _random.Next(2, 4));

        // A backup hides the loss of a directory, so most runs have none.
        _cluster.MemberServes = chosen.Contains(StartWithWrongDate) ? Record : null;
        _cluster.Advised = OnAdvice;
        StartAll();
        if (!_cluster.Schedule.TryRun(_cluster.AllHaveVotes, TimeSpan.FromMinutes(1)) || Write() == 0)
        {
            _cluster.Violations.Add("liveness", "the new cluster accepts no write");
        }

        foreach (Action mishap in chosen.TakeWhile(_ => !_cluster.Violations.Any))
        {
            _cluster.Trace.Line("mishap", mishap.Method.Name);
            mishap();
            Check();
            StartAll();
            Check();
            FollowAdviceOfErrors();
            Write();
            Check();
        }
    }

    private void RollBack()
    {
        SimMachine[] victims = Pick(_random.Next(1, _cluster.Count));
        MemoryDisk[] images = [.. victims.Select(static machine => machine.Disk.Clone())];
        Write();
        Stop(_cluster.Machines);
        _check.HasForked = true;
        _check.Excuse(() => victims.Zip(images).ToList().ForEach(static p => p.First.Disk.ReplaceWith(p.Second)));
        Start(victims);
        Write();
    }

    private void LoseVolumes()
    {
        SimMachine[] victims = Pick(_random.Next(1, _cluster.Count + 1));
        Stop(victims);
        _check.HasForked |= victims.Length > 1;
        _check.Excuse(() => Array.ForEach(victims, static machine => machine.Wipe(isNewCluster: true)));
    }

    private void Remove()
    {
        foreach (SimMachine victim in Pick(_random.Next(1, _cluster.Count)))
        {
            Call(leader => Api.OperateAsync(leader, new MemberRemoveRequest { ID = victim.MemberId ?? 0 }));
            Pass(8);
        }
    }

    private void ForceNewCluster() => ContinueAlone(Pick(1), static (o, _) => o with { ForceNewCluster = true });

    private void TakeOver() => ContinueAlone(
        Pick(_cluster.Count / 2), static (o, lost) => o with { TakeOverFrom = lost, TakeOverAcceptsLoss = true });

    private void ContinueAlone(SimMachine[] survivors, Func<MemberOptions, string, MemberOptions> change)
    {
        SimMachine[] lost = [.. _cluster.Machines.Except(survivors)];
        _check.HasForked |= lost.Length > survivors.Length || !_cluster.AllHaveVotes();
        Stop(survivors[..1]);
        Write();
        Stop(_cluster.Machines);
        string ids = MemberIds.ToList(lost.Select(static machine => machine.MemberId ?? 0));
        Array.ForEach(survivors, machine => machine.Options = change(machine.Options, ids));
        Start(survivors);
        Array.ForEach(survivors, static m => m.Options = m.Options with { ForceNewCluster = false, TakeOverFrom = "" });
        Write();
        _check.CheckRecovery(lost);
    }

    private void StartWithWrongDate()
    {
        // After the compaction, only the backup has this value.
        Put("overwritten", _check.NextKey());
        Put("overwritten", "");
        Call(static leader =>
            Api.OperateAsync(leader, new CompactionRequest { Revision = leader.Store.CurrentRevision }));
        Pass(3);
        _check.CheckCopies();
        foreach (int years in (int[])[_random.Next(-3, 4), 3, 3, 0])
        {
            Stop(_cluster.Machines);
            _cluster.Machines.ToList().ForEach(machine => machine.CalendarOffset = TimeSpan.FromDays(365 * years));
            StartAll();
        }
    }

    private void OnAdvice(SimMachine machine, string text, string? path)
    {
        if (machine.Process is null)
        {
            _lastErrors[machine] = text;
        }
        else if (text.Contains("can delete", StringComparison.Ordinal) && _random.Next(4) > 0)
        {
            // Sometimes the directory stays, so that the member's own deletion is checked too.
            _cluster.Trace.Line("operator", $"deletes {path} of {machine.Name}");
            machine.Disk.DeleteDirectory(path!);
        }
    }

    private void FollowAdviceOfErrors()
    {
        foreach (SimMachine machine in _cluster.Machines.Where(static machine => !machine.IsServing))
        {
            string error = _lastErrors.GetValueOrDefault(machine, "");
            bool deletes = error.Contains("empty data directory", StringComparison.Ordinal);
            if (deletes || error.Contains("aside", StringComparison.Ordinal))
            {
                _cluster.Trace.Line("operator", $"follows the advice of {machine.Name}: {error}");
                machine.Kill(losePower: false);
                if (!deletes && machine.Disk.DirectoryExists("/data"))
                {
                    machine.Disk.Rename("/data", $"/old-{machine.Incarnation}");
                }

                machine.Disk.DeleteDirectory("/data");
            }
        }

        _lastErrors.Clear();
        StartAll();
    }

    private void Check()
    {
        _check.CheckCopies();
        _check.CheckRecovery(_cluster.Machines);
        _check.CheckRecovery(Pick(_random.Next(1, _cluster.Count)));
    }

    private void Record(SimMachine machine) => SimRecorder.Of(
        machine, _archive, new BackupSchedule { Interval = TimeSpan.FromSeconds(1) },
        new MemberLog(machine, _cluster)).Start();

    /// <returns>The number of acknowledged writes.</returns>
    private int Write()
    {
        int count = 0;
        for (int wanted = _random.Next(1, 12); count < wanted && _check.NextKey() is var key && Put(key, ""); count++)
        {
            _check.OnAcknowledged(key);
        }

        // A member cannot protect an entry until its files say that the entry is committed.
        Pass(5);
        return count;
    }

    private bool Put(string key, string value) => Call(leader => Api.OperateAsync(
        leader, new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) }));

    private bool Call(Func<EtcdMember, Task<EtcdError>> call)
    {
        TimeSpan limit = _cluster.Settings.RequestLimit;
        if (!_cluster.Schedule.TryRun(() => _cluster.Leader is { IsServing: true }, limit))
        {
            return false;
        }

        SimMachine leader = _cluster.Leader!;
        Task<EtcdError>? result = null;
        leader.Process!.After(TimeSpan.Zero, () => result = call(leader.Member!));
        return _cluster.Schedule.TryRun(() => result is { IsCompleted: true }, limit) && result!.Result == default;
    }

    private SimMachine[] Pick(int count) => [.. _cluster.Machines.OrderBy(_ => _random.Next()).Take(count)];

    private void StartAll() => Start(_cluster.Machines);

    private void Start(IReadOnlyList<SimMachine> machines)
    {
        machines.ToList().ForEach(static machine => machine.Start());
        _cluster.Schedule.TryRun(() => machines.All(static machine => machine.IsServing), TimeSpan.FromSeconds(15));
        Pass(3);
    }

    // The service manager may be about to restart a member, so the members are killed until they stay down.
    private void Stop(IReadOnlyList<SimMachine> machines)
    {
        do
        {
            machines.ToList().ForEach(static machine => machine.Kill(losePower: false));
        }
        while (_cluster.Schedule.TryRun(() => machines.Any(m => m.Process is not null), TimeSpan.FromSeconds(0.5)));
    }

    private void Pass(int seconds) => _cluster.Schedule.TryRun(static () => false, TimeSpan.FromSeconds(seconds));
}
