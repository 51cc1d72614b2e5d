using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host;
using Netcd.Core.Host.Offline;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Verification;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Runs;

/// <summary>Takes a cluster of one or two members with one backup location through a random life.</summary>
internal sealed class BackupHistories
{
    private static readonly BackupSchedule Schedule = new()
    {
        Interval = TimeSpan.FromMilliseconds(500),
        FullInterval = TimeSpan.FromSeconds(4),
        Keep = TimeSpan.FromSeconds(20),
        KeepWeekly = 0,
    };

    private readonly SimCluster _cluster;
    private readonly Random _random;
    private readonly BackupArchive _archive;
    private readonly HistoryCheck _check;
    private readonly Dictionary<SimMachine, BackupStatus> _status = [];
    private readonly List<SimMachine> _members;
    private bool _isRecording = true;
    private bool _hadWrongDate;
    private bool _wasRestored;

    public BackupHistories(SimCluster cluster, Random random)
    {
        (_cluster, _random, _members) = (cluster, random, [.. cluster.Machines]);
        _archive = new BackupArchive(new FolderStore(cluster.BackupDisk, "/backup"), BackupKey.None);
        _check = new HistoryCheck(cluster, _archive, Schedule.Keep);
    }

    public static ClusterSettings Suitable(ClusterSettings settings) => settings with
    {
        MayFork = true,
        StrictReconfiguration = false,
        WalSegmentBytes = 100_000,
        Releases = ReleaseMix.Own,
    };

    public void Run()
    {
        Action[] ordinary = [Restart, AddRecorder, RotateMembers, SetWrongDate, LeaveGap, RestoreWithBump];
        Action[] all = [.. ordinary, RollBack, Rehearse, Split, RestoreSnapshot, MissVolume];
        _cluster.MemberServes = Record;
        Start(_members);
        Write(_members);
        Action[] events =
            [.. _random.GetItems(ordinary, _random.Next(3)), .. _random.GetItems(all, _random.Next(1, 4))];
        foreach (Action happen in events.TakeWhile(_ => !_cluster.Violations.Any))
        {
            _cluster.Trace.Line("event", happen.Method.Name);
            happen();
            Write(_members);
            _check.Pass(_random.Next(3) == 0 ? 30 : 0, isRecorded: true);

            // Only dates can tell a restored cluster from a rehearsal that ran beside the real one.
            _check.IsOrdinary &= !(_hadWrongDate && _wasRestored);
            _check.CheckRestore();
            foreach (SimMachine member in _members.Where(member => _status[member].Abandoned is not null))
            {
                _cluster.Violations.Add("began empty", $"{member.Name} has its data, but says that it began empty");
            }
        }
    }

    private void Restart()
    {
        Stop(_members);
        Start(_members);
    }

    private void AddRecorder()
    {
        if (_members.Count == 1)
        {
            SimMachine machine = _cluster.LayOut();
            Call(_members, leader => Api.OperateAsync(leader, new MemberAddRequest { PeerURLs = { machine.PeerUrl } }));
            _members.Add(machine);
            Start(_members);
        }
    }

    private void RotateMembers()
    {
        for (int turn = _random.Next(1, 12); turn > 0; turn--)
        {
            AddRecorder();
            Write(_members);
            SimMachine old = _members[0];
            var removal = new MemberRemoveRequest { ID = old.MemberId!.Value };
            Call([_members[1]], member => Api.OperateAsync(member, removal));
            Retire(old);
            Write(_members);
        }
    }

    private void SetWrongDate()
    {
        _hadWrongDate = true;
        for (int start = _random.Next(1, 4); start > 0; start--)
        {
            _members.ForEach(member => member.CalendarOffset = TimeSpan.FromDays(365 * _random.Next(-3, 4)));
            Restart();
        }
    }

    private void LeaveGap()
    {
        // A running member knows that it continues its history. One that was started without the backup does not.
        bool isOutage = _random.Next(2) == 0;
        _cluster.BackupDisk.Capacity = isOutage ? 0 : long.MaxValue;
        _isRecording = isOutage;
        if (!isOutage)
        {
            Restart();
        }

        Write(_members);
        _members.ForEach(static member => member.Process!.CalendarOffset += TimeSpan.FromSeconds(3));
        Write(_members);
        if (_random.Next(2) == 0)
        {
            _check.IsProvable &= isOutage;
            Call(_members, static member =>
                Api.OperateAsync(member, new CompactionRequest { Revision = member.Store.CurrentRevision }));
        }

        (_cluster.BackupDisk.Capacity, _isRecording, _hadWrongDate) = (long.MaxValue, true, true);
        _check.Pass(isOutage ? 40 : 0, isRecorded: false);
        Restart();
    }

    private void RestoreWithBump()
    {
        (_check.IsProvable, _wasRestored) = (false, true);
        Replace(Restore(Newest(), isInPlace: _random.Next(2) == 0, bump: 1000));
    }

    private void RestoreSnapshot()
    {
        // A cluster that is restored from an empty copy does begin empty, which is the case of a missing volume.
        Chain chain = Newest();
        bool isStale = _random.Next(2) == 1 && chain.Copy.Revision > 1;
        (_check.IsOrdinary, _check.IsProvable) = (false, false);
        Replace(Restore(isStale ? chain with { Segments = [] } : chain, isInPlace: true, bump: 0));
    }

    private void RollBack()
    {
        Stop(_members);
        MemoryDisk[] images = [.. _members.Select(static member => member.Disk.Clone())];
        Start(_members);
        Write(_members);
        Stop(_members);
        _members.Zip(images).ToList().ForEach(static pair => pair.First.Disk.ReplaceWith(pair.Second));
        (_check.IsOrdinary, _check.IsProvable) = (false, false);
        Start(_members);
        _check.CheckRestore();
    }

    private void Rehearse()
    {
        (_check.IsOrdinary, _check.IsProvable) = (false, false);
        SimMachine copy = Restore(Newest(), isInPlace: false, bump: 0);
        Start([copy]);
        Write(_random.Next(2) == 0 ? [copy] : _members);
        _check.CheckRestore();
        Retire(copy);
        Restart();
    }

    private void Split()
    {
        AddRecorder();
        Write(_members);
        Stop(_members);
        _members.ForEach(static member => member.Options = member.Options with { ForceNewCluster = true });
        Start(_members);
        _members.ForEach(static member => member.Options = member.Options with { ForceNewCluster = false });
        (_check.IsOrdinary, _check.IsProvable) = (false, false);
        _members.ForEach(member => Write([member]));
        _check.Pass(_random.Next(2) * 30, isRecorded: true);
        _check.CheckRestore();
        Retire(_members[_random.Next(2)]);
    }

    private void MissVolume()
    {
        Stop(_members);
        SimMachine machine = _members[0];
        (MemoryDisk volume, var options) = (machine.Disk.Clone(), machine.Options);
        machine.Wipe(isNewCluster: true);
        machine.Options = machine.Options with { InitialCluster = $"{machine.Name}={machine.PeerUrl}" };
        (_check.IsOrdinary, _check.IsProvable) = (false, false);
        Start([machine]);
        Enumerable.Range(0, _random.Next(4)).ToList().ForEach(_ => Write([machine]));
        if (_status[machine].Abandoned is null)
        {
            _cluster.Violations.Add("began empty", $"{machine.Name} does not say that it began empty");
        }

        _check.CheckRestore();
        Stop([machine]);
        machine.Disk.ReplaceWith(volume);
        machine.Options = options;
        Start(_members);
    }

    private Chain Newest() =>
        Chain.AllIn(_archive.Store).Last(chain => chain.Timeline.MemberId == _members[0].MemberId);

    /// <summary>In place, the flags give the restored member the IDs of a single initial member.</summary>
    private SimMachine Restore(Chain chain, bool isInPlace, ulong bump)
    {
        SimMachine machine = isInPlace ? _members[0] : _cluster.LayOut();
        string alone = $"{machine.Name}={machine.PeerUrl}";
        var options = new SnapshotRestoreOptions
        {
            SnapshotPath = _archive.Store.Location,
            Name = machine.Name,
            DataDirectory = machine.Options.DataDirectory,
            PeerUrls = machine.PeerUrl,
            InitialCluster = alone,
            InitialClusterToken = machine.Options.InitialClusterToken,
            BumpRevision = bump,
        };
        var disk = new MemoryDisk();
        new SnapshotRestore(options, disk, _members[0].Process!.Clock, NullLog.Instance).RunFrom(path =>
        {
            new ChainReplay(_archive, disk).WriteTo(path, chain, new RestoreTarget());
            return new();
        });
        Stop([machine]);
        machine.Disk.ReplaceWith(disk);
        machine.Options = machine.Options with { InitialCluster = alone, IsNewCluster = true };
        return machine;
    }

    private void Replace(SimMachine restored)
    {
        _members.Except([restored]).ToList().ForEach(Retire);
        _members.Clear();
        _members.Add(restored);
        Start(_members);
    }

    private void Retire(SimMachine machine)
    {
        _members.Remove(machine);
        machine.Retire("the operator has stopped it");
    }

    private void Record(SimMachine machine)
    {
        BackupRecorder recorder = SimRecorder.Of(machine, _archive, Schedule, new MemberLog(machine, _cluster));
        _status[machine] = recorder.Status;
        if (_isRecording)
        {
            recorder.Start();
        }
    }

    private void Write(IReadOnlyList<SimMachine> machines)
    {
        for (int count = _random.Next(1, 12); count > 0; count--)
        {
            var put = new PutRequest { Key = ByteString.CopyFromUtf8(_check.NextKey()) };
            Call(machines, member => Api.OperateAsync(member, put));
        }

        _check.Pass(2, _isRecording && _cluster.BackupDisk.Capacity > 0);
    }

    private void Call(IReadOnlyList<SimMachine> machines, Func<EtcdMember, Task<EtcdError>> call)
    {
        SimMachine machine = machines[0];
        Task<EtcdError>? result = null;
        Wait(() => machine is { IsServing: true, Member.Raft.View.Leader: not 0 }, $"{machine.Name} has no leader");
        machine.Process?.After(TimeSpan.Zero, () => result = call(machine.Member!));
        Wait(() => result is { IsCompleted: true }, $"{machine.Name} does not respond");
    }

    private void Start(IReadOnlyList<SimMachine> machines)
    {
        machines.ToList().ForEach(static machine => machine.Start());
        Wait(() => machines.All(m => m.IsServing && (!_isRecording || _status[m].Revision > 0)), "there is no backup");
        _check.Pass(1, isRecorded: false);
    }

    private void Stop(IReadOnlyList<SimMachine> machines) =>
        machines.ToList().ForEach(machine => machine.Kill(losePower: _random.Next(2) == 0));

    private void Wait(Func<bool> condition, string otherwise)
    {
        if (!_cluster.Schedule.TryRun(condition, TimeSpan.FromMinutes(1)))
        {
            throw new InvalidOperationException(otherwise);
        }
    }
}
