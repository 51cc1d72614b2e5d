using System.Text;
using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Host.Offline;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.World;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Stories;

/// <summary>
/// What an operator can do to a simulated cluster, one step at a time. It remembers the acknowledged writes, and
/// checks that no member serves without them. A service manager restarts every member that exits.
/// </summary>
internal sealed class StoryCluster
{
    private readonly HashSet<string> _acknowledged = [];
    private int _writes;

    public StoryCluster(SimCluster cluster)
    {
        (Cluster, Random) = (cluster, new Random(cluster.Schedule.Random.Next()));
        cluster.Advised = static (_, _, _) => { };
        cluster.MemberServes = CheckValues;
    }

    public SimCluster Cluster { get; }

    public Random Random { get; }

    /// <summary>Changes the settings of a run, so that a few writes lead to a Raft snapshot.</summary>
    public static ClusterSettings Suitable(ClusterSettings settings) => settings with
    {
        MayFork = true,
        StrictReconfiguration = false,
        SnapshotCount = 10,
        WalSegmentBytes = 100_000,
        FilesKept = 5,
        Releases = ReleaseMix.Own,
    };

    public static string InitialClusterOf(IEnumerable<SimMachine> machines) =>
        string.Join(',', machines.Select(static machine => $"{machine.Name}={machine.PeerUrl}"));

    /// <summary>Bootstraps a cluster on the first machines, writes to it, and returns them in a random order.</summary>
    public SimMachine[] Form(int count, Func<MemberOptions, MemberOptions>? change = null)
    {
        SimMachine[] members = [.. Cluster.Machines.Take(count)];
        string all = InitialClusterOf(members);
        Array.ForEach(members, m => m.Options = (change?.Invoke(m.Options) ?? m.Options) with { InitialCluster = all });
        Serve(members);
        Write(members[0]);
        Random.Shuffle(members);
        return members;
    }

    /// <summary>Adds a machine to the cluster of a member, without starting it.</summary>
    public SimMachine Add(SimMachine at, bool isLearner = false)
    {
        SimMachine machine = Cluster.LayOut();
        var request = new MemberAddRequest { PeerURLs = { machine.PeerUrl }, IsLearner = isLearner };
        Require(Call(at, member => Api.OperateAsync(member, request)), $"{machine.Name} cannot be added");
        Pass(1);
        return machine;
    }

    /// <summary>Replaces a stopped machine's data with a restore of a database.</summary>
    public void Restore(SimMachine machine, byte[] database, string initialCluster)
    {
        machine.Disk.ReplaceWith(new MemoryDisk());
        machine.Disk.WriteFile("/snapshot", database);
        var options = new SnapshotRestoreOptions
        {
            SnapshotPath = "/snapshot",
            SkipHashCheck = true,
            Name = machine.Name,
            DataDirectory = machine.Options.DataDirectory,
            InitialCluster = initialCluster,
            PeerUrls = machine.PeerUrl,
        };
        TimeProvider clock = new SimWorld(Cluster.Schedule, machine.Disk).Clock;
        new SnapshotRestore(options, machine.Disk, clock, NullLog.Instance).Run();
    }

    /// <summary>Starts machines, and requires that they serve.</summary>
    public void Serve(params SimMachine[] machines)
    {
        Array.ForEach(machines, static machine => machine.Start());
        Require(Wait(() => machines.All(ServesKeys), 60), $"{string.Join("; ", machines.Select(m => m.Describe()))}");
    }

    // The service manager may be about to restart a member, so the members are killed until they stay down.
    public void Stop(params SimMachine[] machines)
    {
        Pass(1);
        do
        {
            Array.ForEach(machines, static machine => machine.Kill(losePower: false));
        }
        while (Wait(() => machines.Any(static machine => machine.Process is not null), 0.5));
    }

    /// <summary>Writes enough keys for a Raft snapshot, and requires that they are acknowledged.</summary>
    public void Write(SimMachine at)
    {
        for (int left = Random.Next(12, 25); left > 0; left--)
        {
            Require(TryWrite(at) || TryWrite(at), $"{at.Name} accepts no write");
        }

        Pass(1);
    }

    /// <summary>Stops expecting the writes so far, because their loss is not the fault of any member.</summary>
    public void Excuse() => _acknowledged.Clear();

    /// <summary>Writes at every member that serves, and checks that each of them then has all writes.</summary>
    public void CheckWrites()
    {
        SimMachine[] serving = [.. Cluster.Machines.Where(ServesKeys)];
        Array.ForEach(serving, machine => TryWrite(machine));
        foreach (SimMachine machine in serving)
        {
            if (Call(machine, static async member => await member.Kv.ReadBarrierAsync())
                && _acknowledged.FirstOrDefault(key => ValueAt(machine.Member!, key) != key) is { } lost)
            {
                Cluster.Violations.Add("acknowledged writes stay", $"{machine.Name} serves without {lost}");
            }
        }
    }

    /// <summary>Runs a request in the process of a member, and returns whether it has succeeded.</summary>
    public bool Call(SimMachine at, Func<EtcdMember, Task<EtcdError>> call)
    {
        Task<EtcdError>? result = null;
        EtcdMember? member = at.Member;
        at.Process?.After(TimeSpan.Zero, () => result = member is null ? null : call(member));
        return Wait(() => result is { IsCompleted: true }, Cluster.Settings.RequestLimit.TotalSeconds + 1)
            && result!.Result == EtcdError.None && at.Member == member;
    }

    public bool Wait(Func<bool> condition, double seconds) =>
        Cluster.Schedule.TryRun(condition, TimeSpan.FromSeconds(seconds));

    public void Pass(double seconds) => Wait(static () => false, seconds);

    /// <summary>Ends the story if one of its ordinary steps has failed.</summary>
    public static void Require(bool condition, string failure)
    {
        if (!condition)
        {
            throw new InvalidOperationException($"a harmless step has failed: {failure}");
        }
    }

    private static bool ServesKeys(SimMachine machine) =>
        machine is { IsServing: true, Member: { State.HasPublished: true } member }
        && member.Fitness.Service.Serves(ClientCalls.Keys);

    private static string? ValueAt(EtcdMember member, string key) =>
        member.Store.GetAt(Encoding.UTF8.GetBytes(key), member.Store.CurrentRevision) is { } pair
            ? KeyValue.Parser.ParseFrom(pair).Value.ToStringUtf8()
            : null;

    private bool TryWrite(SimMachine at)
    {
        ByteString key = ByteString.CopyFromUtf8($"write-{++_writes:d4}");
        return Call(at, member => Api.OperateAsync(member, new PutRequest { Key = key, Value = key }))
            && _acknowledged.Add(key.ToStringUtf8());
    }

    // A serializable read would return such a value from the first moment on.
    private void CheckValues(SimMachine machine)
    {
        if (ServesKeys(machine)
            && _acknowledged.FirstOrDefault(key => (ValueAt(machine.Member!, key) ?? key) != key) is { } changed)
        {
            Cluster.Violations.Add("no wrong value", $"{machine.Name} serves a value of {changed} that nobody wrote");
        }
    }
}
