using System.Text;
using Google.Protobuf;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Stores;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Runs;
using Netcd.Simulation.World;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>Records a simulated cluster whose members restart, compact and get new backup keys, one by one.</summary>
internal sealed class SimulatedBackup
{
    public const string Location = "/backup";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Random _random;
    private readonly SimSchedule _time;
    private readonly SimCluster _cluster;
    private readonly Dictionary<SimMachine, BackupRecorder> _recorders = [];

    public SimulatedBackup(Random random)
    {
        (_random, _time) = (random, new(random.Next()));
        _cluster = new(_time, new ClusterSettings { Members = random.Next(4) == 0 ? 1 : 3 }, new Trace(_time, null));
        Keys = [random.Next(3) == 0 ? "" : new string('0', 32)];
        var schedule = new BackupSchedule { Interval = Second / 2, FullInterval = 5 * Second, ProofInterval = default };
        _cluster.MemberServes = machine =>
        {
            var archive = new BackupArchive(new FolderStore(Files, Location), KeyOf(Keys[^1]));
            (_recorders[machine] = SimRecorder.Of(machine, archive, schedule, NullLog.Instance)).Start();
        };
        _cluster.StartAll();
        Until(() => _recorders.Count == _cluster.Count && IsRecorded);
        for (int step = 0; step < 50; step++)
        {
            Step();
        }

        Change("end", "");
        Call(new CompactionRequest { Revision = Revision });
        Change("end", "again");
        Until(() => IsRecorded);
        _time.TryRun(static () => false, 2 * Second);
    }

    public MemoryDisk Files => _cluster.BackupDisk;

    /// <summary>The machine from whose disk a real server can start.</summary>
    public SimMachine Survivor => _cluster.Machines[0];

    /// <summary>The texts of the key files, oldest first. An empty one stands for no encryption.</summary>
    public List<string> Keys { get; }

    /// <summary>Every change. The value of a deletion is null.</summary>
    public List<(long Revision, string Key, string? Value)> Changes { get; } = [];

    public long Revision => Changes.Count + 1;

    private bool IsRecorded => _recorders.Values.All(recorder => recorder.Status.Revision == Revision);

    public static BackupKey KeyOf(string text)
    {
        var disk = new MemoryDisk();
        disk.WriteFile("/key", Encoding.ASCII.GetBytes(text));
        return BackupKey.Read(disk, text.Length == 0 ? "" : "/key");
    }

    public SortedDictionary<string, string> StateAt(long revision) => new(
        Changes.Where(change => change.Revision <= revision).GroupBy(static change => change.Key)
            .Select(static changes => changes.Last()).Where(static last => last.Value is not null)
            .ToDictionary(static last => last.Key, static last => last.Value!),
        StringComparer.Ordinal);

    /// <summary>Stops all members, and leaves the survivor as a cluster of its own at the same revision.</summary>
    public void LeaveSurvivor()
    {
        _cluster.MemberServes = null;
        _cluster.Machines.ToList().ForEach(static machine => machine.Kill(losePower: false));
        Survivor.Options = Survivor.Options with { ForceNewCluster = true, KeepsRevisions = true };
        Survivor.Start();
        Until(() => Survivor.IsServing);
        Survivor.Kill(losePower: false);
    }

    private void Step()
    {
        string key = $"k{_random.Next(5)}";
        Change(key, StateAt(Revision).ContainsKey(key) && _random.Next(2) == 0 ? null : $"v{Revision + 1}");
        _time.TryRun(static () => false, Second * _random.NextDouble() / 2);
        int kind = _random.Next(40);
        if (kind < 5)
        {
            Call(new CompactionRequest { Revision = Math.Max(1, Revision - _random.Next(4)) });
        }
        else if (kind < 7)
        {
            Restart(_cluster.Machines[_random.Next(_cluster.Count)]);
        }
        else if (kind == 7)
        {
            Keys.Add(new string((char)('0' + Keys.Count), 32));
            _cluster.Machines.ToList().ForEach(Restart);
        }
    }

    private void Restart(SimMachine machine)
    {
        Until(() => IsRecorded);
        _recorders.Remove(machine);
        machine.Restart(Second / 10);
        Until(() => _recorders.ContainsKey(machine) && IsRecorded);
    }

    private void Change(string key, string? value)
    {
        ByteString name = ByteString.CopyFromUtf8(key);
        IMessage request = value is null
            ? new DeleteRangeRequest { Key = name }
            : new PutRequest { Key = name, Value = ByteString.CopyFromUtf8(value) };
        Assert.Equal(EtcdError.None, Call(request));
        Changes.Add((Revision + 1, key, value));
    }

    private EtcdError Call(IMessage request)
    {
        Task<EtcdError>? call = null;
        Survivor.Process!.After(TimeSpan.Zero, () => call = Api.OperateAsync(Survivor.Member!, request));
        Until(() => call is { IsCompleted: true });
        return call!.GetAwaiter().GetResult();
    }

    private void Until(Func<bool> condition) => Assert.True(_time.TryRun(condition, 60 * Second));
}
