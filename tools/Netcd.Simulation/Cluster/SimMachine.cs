using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Primitives;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Verification;
using Netcd.Simulation.World;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Simulation.Cluster;

/// <summary>
/// A machine with a disk on which a member runs, dies and is started again. Everything here is called from events that belong to
/// no process.
/// </summary>
internal sealed partial class SimMachine
{
    private static readonly TimeSpan RestartPause = TimeSpan.FromMilliseconds(300);

    private readonly SimCluster _cluster;
    private readonly List<PendingCall> _calls = [];
    private bool _restartScheduled;
    private bool _isWiped;

    internal SimMachine(SimCluster cluster, int index, MemberOptions options)
    {
        _cluster = cluster;
        Index = index;
        Options = options;
        Disk = new MemoryDisk { FaultRandom = new Random(cluster.Schedule.Random.Next()) };
        Faults = new DiskFaults(this, cluster.Schedule);
        Disk.Faults = OnDiskOperation;
    }

    /// <summary>Position in the cluster.</summary>
    public int Index { get; }

    /// <summary>Name of the member.</summary>
    public string Name => Options.Name;

    /// <summary>Its peer URL.</summary>
    public string PeerUrl => Options.PeerUrls[0];

    /// <summary>Settings for the next start.</summary>
    public MemberOptions Options { get; set; }

    /// <summary>What survives the process.</summary>
    public MemoryDisk Disk { get; }

    /// <summary>What goes wrong with the disk.</summary>
    public DiskFaults Faults { get; }

    /// <summary>The running process, null while there is none.</summary>
    public SimWorld? Process { get; private set; }

    /// <summary>The member of the running process, null before it is built.</summary>
    public EtcdMember? Member { get; private set; }

    /// <summary>Counts starts.</summary>
    public int Incarnation { get; private set; }

    /// <summary>Changes the messages that the member receives, to plant a wrong write. It is null in runs.</summary>
    public Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>>? FaultyMemory { get; set; }

    /// <summary>Whether clients can connect.</summary>
    public bool IsServing { get; private set; }

    /// <summary>Whether the machine is to stay down: its member left the cluster, or its files are damaged beyond use.</summary>
    public bool IsRetired { get; private set; }

    /// <summary>The id of its member, once that was built.</summary>
    public ulong? MemberId { get; private set; }

    /// <summary>Whether its files were damaged on purpose, so that it may refuse to start.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>Whether its disk has damaged files, which it must survive. Only a marker needs an operator.</summary>
    public bool MustHeal { get; set; }

    /// <summary>Whether it has ever started with missing or older files.</summary>
    public bool LostFilesBefore { get; set; }

    /// <summary>Whether others take its member for one of 3.4, and it writes into the log as one does.</summary>
    public bool IsOldest { get; set; }

    /// <summary>Whether its release was refused because the cluster is newer.</summary>
    public bool IsTooOld { get; private set; }

    /// <summary>What is missing of its files at the next start, which the operator puts back when the member refuses.</summary>
    public LostFiles? Lost { get; set; }

    /// <summary>Whether the member that it started last has to wait for a database from the leader.</summary>
    public bool StartedForRepair { get; private set; }

    /// <summary>A copy of its files of an earlier time; null before the first.</summary>
    public MemoryDisk? EarlierFiles { get; set; }

    /// <summary>How wrong its calendar is; kept over restarts.</summary>
    public TimeSpan CalendarOffset { get; set; }

    /// <summary>How fast its clock runs; kept over restarts.</summary>
    public double ClockRate { get; set; } = 1;

    /// <summary>Added to every turn of every loop while the machine is overloaded.</summary>
    public TimeSpan TurnDelay { get; set; }

    /// <summary>A loop all of whose turns come late, and by how much.</summary>
    public (string Name, TimeSpan Delay) SlowLoop { get; set; } = ("", TimeSpan.Zero);

    /// <summary>Starts the process unless it runs.</summary>
    public void Start()
    {
        if (Process is not null || IsRetired)
        {
            return;
        }

        var process = new SimWorld(_cluster.Schedule, Disk)
        {
            RareBranches = _cluster.RareBranches,
            TurnDelay = (loop, blocks) => TurnDelay + (loop == SlowLoop.Name ? SlowLoop.Delay : TimeSpan.Zero)
                + TimeSpan.FromMilliseconds(StartedForRepair && loop == _cluster.Settings.SlowRepairLoop ? 200 : 0)
                + (blocks ? Faults.SyncDelay(_cluster.Settings.SyncLatency) : TimeSpan.Zero),
            CalendarOffset = CalendarOffset,
            ClockRate = ClockRate,
            AvailableMemory = _cluster.Settings.Memory,
        };
        process.PowerLost = () =>
        {
            Ended(
                process,
                Disk.HasBusError ? Disk.Kill : () => Disk.Crash(_cluster.Schedule.Random),
                Disk.HasBusError ? "killed by SIGBUS" : "power lost at a disk effect");
            StartLater(RestartPause);
        };
        Process = process;
        Incarnation++;
        _cluster.Trace.Line(Name, $"starts (incarnation {Incarnation})");
        process.After(_cluster.Schedule.SmallDelay(), () => _ = BootAsync(process));
    }

    /// <summary>Ends the process at once.</summary>
    /// <param name="losePower">Whether unsynced writes may be lost, torn or reordered; otherwise the kernel keeps them.</param>
    public void Kill(bool losePower)
    {
        if (Process is { } process)
        {
            Ended(process, losePower ? () => Disk.Crash(_cluster.Schedule.Random) : Disk.Kill, losePower ? "power lost" : "killed");
        }
        else if (losePower)
        {
            Disk.Crash(_cluster.Schedule.Random);
        }
    }

    /// <summary>Kills the process and empties the disk.</summary>
    /// <param name="isNewCluster">The <c>--initial-cluster-state</c> with which it starts from now on.</param>
    public void Wipe(bool isNewCluster = false)
    {
        Kill(losePower: false);
        Disk.ReplaceWith(new MemoryDisk());

        // Without its oldest member, the cluster may rise above the release that this one stood for.
        Options = Options with { IsNewCluster = isNewCluster, Release = null };
        _isWiped = true;
    }

    /// <summary>Keeps the machine down for good.</summary>
    public void Retire(string reason)
    {
        _cluster.Trace.Line(Name, $"retires: {reason}");
        IsRetired = true;
        Kill(losePower: false);
    }

    /// <summary>Starts the process again after a while, unless something else did so before.</summary>
    public void StartLater(TimeSpan pause)
    {
        if (!_restartScheduled)
        {
            _restartScheduled = true;
            _cluster.Schedule.Add(pause, () =>
            {
                _restartScheduled = false;
                Start();
            });
        }
    }

    /// <summary>Its state in words.</summary>
    public string Describe() => Member is { } member
        ? $"{Name} {(IsServing ? "serves" : "starts")}, {member.Raft.View.Role} in term {member.Raft.View.Term} of leader {member.Raft.View.Leader:x}, revision {member.Store.CurrentRevision}, applied {member.AppliedIndex.Value} of {member.Raft.CommitIndex}"
        : $"{Name} is {(IsRetired ? "retired" : Process is null ? "down" : "booting")}";

    private bool IsJoining => !Options.IsNewCluster && MemberId is null;

    internal void Track(PendingCall call) => _calls.Add(call);

    internal void Forget(PendingCall call) => _calls.Remove(call);

    private async Task BootAsync(SimWorld process)
    {
        EtcdMember member;
        try
        {
            Options = IsJoining ? _cluster.OptionsToJoin(this) : Options;
            member = await _cluster.OpenAsync(this, process);
        }
        catch (Exception e) when (e is IOException or BootstrapException or IncompatibleClusterException or InvalidDataException or InvariantViolationException)
        {
            if (!Disk.IsOff)
            {
                RefusedToStart(process, e);
            }

            return;
        }
        catch (Exception e)
        {
            _cluster.Violations.Add("restart", $"{Name} cannot start: {e}");
            return;
        }

        if (Lost is { } lost)
        {
            Lost = null;
            if (lost.JudgeStart() is { } wrong)
            {
                _cluster.Violations.Add("restart on lost files", $"{Name}: {wrong}");
            }
        }

        Member = member;
        MemberId = member.MemberId;
        StartedForRepair = member.IsRepairing;
        IsTooOld = false;
        if (!_cluster.Settings.MayFork)
        {
            _cluster.Releases.OnStarted(this, member);
            member.Store.Observe(new RevisionTap(Name, _cluster.Truth));
            member.Raft.ViewChanged += view => _cluster.Leaders.OnView(Name, view);
        }

        member.Raft.ViewChanged += view =>
        {
            _cluster.Trace.Line(Name, $"{view.Role} in term {view.Term}, leader {view.Leader:x}");
            if (view.IsLeader)
            {
                _cluster.LeaderElected?.Invoke(this);
            }
        };
        _ = WatchFaultAsync(member, process);
        _ = WatchRemovalAsync(member, process);
        _ = ServeAsync(member, process);
    }

    private async Task ServeAsync(EtcdMember member, SimWorld process)
    {
        try
        {
            if (await new MemberStart(member).RunAsync(default) is not null)
            {
                return;
            }
        }
        catch (Exception e) when (e is BootstrapException or IOException)
        {
            if (!Disk.IsOff && Member == member)
            {
                RefusedToStart(process, e);
            }

            return;
        }

        (IsServing, _isWiped) = (true, false);
        _cluster.Trace.Line(Name, $"serves at revision {member.Store.CurrentRevision}");
        _cluster.MemberServes?.Invoke(this);
    }

    /// <summary>A removed member says so and its process ends.</summary>
    private async Task WatchRemovalAsync(EtcdMember member, SimWorld process)
    {
        await member.Removed;
        if (Member != member)
        {
            return;
        }

        if (_cluster.Settings.MayFork)
        {
            Restart(RestartPause);
        }
        else if (!process.IsKilled && !Disk.IsOff)
        {
            Retire("it was removed from the cluster");
            _cluster.MemberLeft?.Invoke(this);
        }
    }

    private void Ended(SimWorld process, Action restartDisk, string how)
    {
        if (Process != process)
        {
            return;
        }

        _cluster.Trace.Line(Name, how);
        process.Kill();
        if (Faults.NeedsReboot)
        {
            Disk.Crash(_cluster.Schedule.Random);
        }
        else
        {
            restartDisk();
        }

        Disconnect();
        Process = null;
        Faults.Forget();
        if (_cluster.Settings.LeavesOldMarkers && !Disk.IsOff)
        {
            Disk.Faults = null;
            OldMarkers.Write(Disk);
            Disk.Faults = OnDiskOperation;
        }
    }

    private void Disconnect()
    {
        if (Member is { } member && !_cluster.Settings.MayFork)
        {
            _cluster.Releases.OnEnded(this, member);
        }

        Member = null;
        IsServing = false;
        _cluster.Network.OnProcessEnded(this);
        PendingCall[] calls = [.. _calls];
        _calls.Clear();
        foreach (PendingCall call in calls)
        {
            call.Lose();
        }
    }
}
