using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Raft;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Network;
using Netcd.Simulation.World;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Simulation.Verification;

/// <summary>
/// What a cluster promises to those who change its release: no member stops without need, the version of the cluster fits its members, and servers of
/// other releases can read what the members leave behind. Looks while the cluster runs, and at the files of each member that ends.
/// </summary>
internal sealed class ReleaseJudge(SimCluster cluster)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);
    private static readonly EtcdVersion V35 = EtcdRelease.V35.Line;

    /// <summary>How long announcements of both forms may be on their way, and a snapshot behind the older ones.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    private readonly Dictionary<int, MemberVersions> _seen = [];
    private readonly HashSet<string> _downgrades = [];
    private readonly Dictionary<ulong, (string Member, string Versions)> _byIndex = [];
    private readonly Random _random = new(1);
    private InheritedVersion? _inherited;
    private EtcdVersion? _newest;
    private EtcdVersion _highest;
    private long _settledAt = long.MaxValue;
    private ulong _lastOldForm;

    /// <summary>The highest cluster version that a running member knows, or knew while there was one.</summary>
    private EtcdVersion? Newest => cluster.Machines.Max(static m => m.Member?.Membership.View.ClusterVersion) ?? _newest;

    /// <summary>Looks from now on.</summary>
    internal void Begin() => cluster.Schedule.Add(Interval, () =>
    {
        Look();
        Begin();
    });

    /// <summary>A member was opened.</summary>
    internal void OnStarted(SimMachine machine, EtcdMember member)
    {
        EtcdVersion release = member.Membership.Release.Line;
        EtcdVersion? inDatabase = machine.MustHeal ? null : MembershipReader.FromBackend(member.Backend).ClusterVersion;
        bool knowsCluster = inDatabase > EtcdVersion.MinCluster;
        // A leader that was told to rise may have written so and ended before the others heard of it.
        if (machine.Options.Release is null && knowsCluster && release > _highest && _highest >= V35
            && StoredLog.Read(machine.Disk.Clone(), ulong.MaxValue).Versions.All(version => version < release))
        {
            cluster.Violations.Add("no release unasked", $"{machine.Name} makes itself one of {release.MajorMinor}, the cluster was never above {_highest.MajorMinor}");
        }

        MemberVersions? before = _seen.GetValueOrDefault(machine.Index);

        // The cluster version may rise between the removal of a member that lost its data and its return under a new ID.
        bool takesOver = before is not null && (release < before.Release || member.Membership.LocalId != before.Id);
        _seen[machine.Index] = new MemberVersions(release)
        {
            Id = member.Membership.LocalId,
            TookOverAt = takesOver ? cluster.Schedule.Now : before?.TookOverAt ?? long.MinValue,
            IsLate = Newest > release,
            InDatabase = inDatabase,
            Known = member.IsRepairing ? ulong.MaxValue : member.Backend.ConsistentIndex,
            Storage = member.Storage.Current,
            StorageAt = member.IsRepairing ? 0 : member.Backend.ConsistentIndex,
        };
    }

    /// <summary>A member stopped, or refused to start, because its release does not fit the cluster.</summary>
    internal void OnIncompatible(SimMachine machine, EtcdVersion release, string reason)
    {
        // Who comes back with an older release may be too late, or meet a rise that was decided before. A member that was there all the time is never too old.
        MemberVersions? seen = _seen.GetValueOrDefault(machine.Index);
        bool isRight = seen is null || seen.IsLate || seen.TookOverAt + (2 * cluster.Settings.RequestLimit).Ticks > cluster.Schedule.Now
            || (release < seen.Release && (Newest > release || seen.Storage > release || HasRisen(machine.Disk.Clone(), release)));
        if (!isRight)
        {
            cluster.Violations.Add("no member stops", $"{machine.Name} of {release.MajorMinor} has to stop: {reason}");
        }
    }

    /// <summary>A member that served has ended; nobody uses its disk.</summary>
    internal void OnEnded(SimMachine machine, EtcdMember member) => JudgeFiles(machine, member, machine.Disk.Clone());

    /// <summary>A member gets entries from another.</summary>
    internal void OnEntries(SimMachine machine, in Message message)
    {
        // A heartbeat response with an entry is a relayed message, whose entry is not part of the log.
        foreach (Entry entry in message.Type == MessageType.MsgHeartbeatResp ? [] : message.Entries.Span)
        {
            if (entry.Type != EntryType.Normal || (!machine.IsOldest && entry.Index <= _lastOldForm))
            {
                continue;
            }

            if (machine.IsOldest && StoredLog.IsNewForm(entry.Data.Span, out _))
            {
                cluster.Violations.Add("3.4 reads the log", $"{machine.Name} is of 3.4 and gets an announcement in the form of 3.5 in entry {entry.Index}");
            }

            if (_lastOldForm > 0 && entry.Index > _lastOldForm && StoredLog.IsOldForm(entry.Data.Span, out _))
            {
                cluster.Violations.Add("3.7 reads the log", $"the cluster is above 3.4 since entry {_lastOldForm} at least, but entry {entry.Index} is an announcement in the form of 3.4");
            }
        }
    }

    /// <summary>Whether the cluster stands where its oldest member does, and all databases with it.</summary>
    internal bool AreSettled()
    {
        SimMachine[] machines = [.. cluster.Machines.Where(static m => !m.IsRetired)];
        if (cluster.Machines.Any(gone => gone.IsRetired && machines.Any(m => m.Member?.Membership.View.Members.Any(member => member.Name == gone.Name) == true)))
        {
            // Nobody knows what a member runs that does not come back: the version stays.
            return true;
        }

        if (machines.Any(static m => m.Member is null))
        {
            return false;
        }

        EtcdVersion lowest =
            machines.Min(static m => m.IsOldest ? EtcdVersion.Cluster(3, 4) : m.Member!.Membership.Release.Line);
        EtcdVersion stored = lowest < V35 ? V35 : lowest;
        return machines.All(m => m.Member is { } member
            && member.Membership.View is var view
            && (view.Downgrade.Enabled

                // Nobody may come any more to finish what an operator began.
                ? view.ClusterVersion?.ToString() == view.Downgrade.TargetVersion && member.Storage.Current == view.ClusterVersion
                : view.ClusterVersion == lowest && member.Storage.Current == stored));
    }

    private void Look()
    {
        _newest = Newest;
        _highest = _newest > _highest ? _newest.Value : _highest;
        bool isSettled = true;
        foreach (SimMachine machine in cluster.Machines)
        {
            if (machine.Member is not { } member || machine.Process is not { IsKilled: false } || machine.Disk.IsOff || !_seen.TryGetValue(machine.Index, out MemberVersions? seen))
            {
                isSettled &= machine.IsRetired;
                continue;
            }

            MembershipView view = member.Membership.View;
            isSettled &= view.ClusterVersion >= V35;
            ulong applied = member.AppliedIndex.Value;
            JudgeVersion(machine, applied, seen, view);
            JudgeAgreement(machine, applied, seen, view);
            seen.AboveOldFormSince = view.ClusterVersion >= V35 ? Math.Min(seen.AboveOldFormSince, cluster.Schedule.Now) : long.MaxValue;
            if (member.Storage.Current is { } stored && stored != seen.Storage)
            {
                if (stored < seen.Storage && !_downgrades.Contains(stored.ToString())
                    && _inherited?.MayFall(seen.Storage, stored, seen.StorageAt) != true)
                {
                    cluster.Violations.Add("older release takes over", $"{machine.Name} says that its files are for {stored.MajorMinor} and no more for {seen.Storage}, without a downgrade");
                }

                // The power could go at this very moment.
                seen.Storage = stored;
                MemoryDisk copy = machine.Disk.Clone();
                copy.Crash(_random);
                JudgeFiles(machine, member, copy);
            }

            seen.StorageAt = Math.Max(seen.StorageAt, applied);
        }

        _settledAt = isSettled ? Math.Min(_settledAt, cluster.Schedule.Now) : long.MaxValue;
        if (_lastOldForm == 0 && isSettled && cluster.Schedule.Now - _settledAt > Grace.Ticks)
        {
            _lastOldForm = cluster.Machines.Max(LastEarlyEntryOf);
        }
    }

    /// <summary>On a congested link, an announcement from before the rise can still be waiting for its commit.</summary>
    private static ulong LastEarlyEntryOf(SimMachine machine)
    {
        ulong commit = machine.Member?.Raft.CommitIndex ?? 0;
        try
        {
            return commit == 0 ? 0 : Math.Max(commit, StoredLog.Read(machine.Disk.Clone(), ulong.MaxValue).OldForm);
        }
        catch (Exception e) when (e is WalException or IOException)
        {
            // The run has damaged or deleted this log.
            return commit;
        }
    }

    private void JudgeVersion(SimMachine machine, ulong applied, MemberVersions seen, MembershipView view)
    {
        if (view.Downgrade.Enabled)
        {
            _downgrades.Add(view.Downgrade.TargetVersion);
        }

        if (view.ClusterVersion is not { } version)
        {
            return;
        }

        // It takes a moment to stop. Members of 3.5 may come back as soon as a downgrade to them begins, and stay when it is cancelled.
        seen.LooksTooOld = version > seen.Release && !_downgrades.Contains(seen.Release.ToString()) ? seen.LooksTooOld + 1 : 0;
        if (seen.LooksTooOld > Grace / Interval)
        {
            cluster.Violations.Add("cluster version", $"{machine.Name} of {seen.Release.MajorMinor} runs in a cluster at {version.MajorMinor}");
        }

        if (seen.Version > version && seen.Version > V35 && !_downgrades.Contains(version.ToString())
            && _inherited?.MayFall(seen.Version, version, seen.VersionAt) != true)
        {
            cluster.Violations.Add("cluster version", $"{machine.Name} saw it go from {seen.Version} to {version} without a downgrade");
        }

        (seen.Version, seen.VersionAt) = (version, applied);
        _inherited?.OnSeen(version, applied);
    }

    /// <summary>Members that applied the same entries stand at the same versions.</summary>
    private void JudgeAgreement(SimMachine machine, ulong applied, MemberVersions seen, MembershipView view)
    {
        // What the database knew is repeated in memory first.
        if (applied < seen.Known || applied == seen.Compared)
        {
            return;
        }

        seen.Compared = applied;

        // Like etcd 3.5, a member ignores a newer version that a restored cluster has only inherited from its snapshot.
        if (view.ClusterVersion is null && seen.InDatabase is { } inherited && inherited > seen.Release)
        {
            (_inherited ??= new InheritedVersion(inherited)).OnIgnoredBy(seen.Release);
            return;
        }

        string versions = $"{view.ClusterVersion}, {view.Downgrade}";
        if (!_byIndex.TryAdd(applied, (machine.Name, versions)) && _byIndex[applied] is var (other, known) && known != versions)
        {
            cluster.Violations.Add("equal versions", $"after entry {applied} {machine.Name} stands at {versions}, {other} at {known}");
        }
    }

    private void JudgeFiles(SimMachine machine, EtcdMember member, MemoryDisk files)
    {
        // A disk that is full now need not be when somebody takes the files over.
        files.Capacity = long.MaxValue;
        ulong applied = member.AppliedIndex.Value;
        if (machine.IsDamaged || machine.MustHeal || member.IsRepairing || machine.Lost is not null
            || machine.IsRetired || applied == 0 || member.Storage.Current is not { } stored || !_seen.TryGetValue(machine.Index, out MemberVersions? seen))
        {
            return;
        }

        StoredLog log;
        try
        {
            log = StoredLog.Read(files, applied);
        }
        catch (WalException e)
        {
            cluster.Violations.Add("restart", $"{machine.Name} leaves a log that cannot be read: {e.Message}");
            return;
        }

        if (log.OldForm > 0 && seen.AboveOldFormSince < cluster.Schedule.Now - Grace.Ticks)
        {
            cluster.Violations.Add("3.7 reads the log", $"{machine.Name} leaves an announcement in the form of 3.4 at entry {log.OldForm}, behind its newest snapshot");
        }

        if (member.Membership.View.ClusterVersion > stored || IsAhead(files, stored))
        {
            return; // The cluster rises.
        }

        // The upgrade can also be part of a snapshot that the member has received but not yet applied. One that
        // rebuilds its database passes through earlier versions, but serves no client until it has caught up.
        string received = SnapshotDirectory.DatabasePath("/data/member/snap", log.SnapshotIndex);
        if (log.SnapshotIndex > applied
            && (!files.FileExists(received) || StoredVersion.Read(files, received).Cluster > stored))
        {
            return;
        }

        if (log.Versions.Any(version => version > stored))
        {
            cluster.Violations.Add("older release takes over", $"{machine.Name} says that its files are for {stored.MajorMinor}, but behind its newest snapshot the log tells of {log.Versions.Max()}");
        }
        else if (StoredVersion.Read(files) is var named && (named.Cluster > stored || named.Storage > stored))
        {
            cluster.Violations.Add("older release takes over", $"{machine.Name} says that its files are for {stored.MajorMinor}, but in its database stand {named}");
        }
        else if (Refusal(machine, files, EtcdRelease.For(stored)!) is { } reason)
        {
            cluster.Violations.Add("older release takes over", $"{machine.Name} says that its files are for {stored.MajorMinor}, but a member of that release refuses them: {reason}");
        }
    }

    /// <summary>Whether the newest cluster version of a log is above a release.</summary>
    private static bool IsAhead(MemoryDisk files, EtcdVersion release) => StoredLog.Read(files, ulong.MaxValue) is { Versions: [.., var last] } && last > release;

    /// <summary>Like <see cref="IsAhead"/>, but also finds a rise that a snapshot has already covered.</summary>
    private static bool HasRisen(MemoryDisk files, EtcdVersion release) =>
        IsAhead(files, release) || StoredVersion.Read(files).Cluster > release;

    private string? Refusal(SimMachine machine, MemoryDisk files, EtcdRelease release)
    {
        var process = new SimWorld(cluster.Schedule, files);
        MemberOptions options = machine.Options with { Release = release };
        var hooks = BackendHooks.Standalone(static _ => { });
        var stored = new MemberFiles(options, process, new MetricRegistry(), NullLog.Instance, hooks);
        var peers = new SimPeers(cluster, machine, process);
        Task opening = new MemberBootstrap(stored, options, process, peers, null, NullLog.Instance).RunAsync(default);
        process.Kill();
        return opening.Exception?.InnerException?.Message;
    }

    /// <summary>What was seen of one run of a member.</summary>
    private sealed class MemberVersions(EtcdVersion release)
    {
        public EtcdVersion Release => release;

        /// <summary>When its files were last taken over by an older release, or it last rejoined under a new ID.</summary>
        public long TookOverAt { get; init; }

        /// <summary>Whether the cluster was newer when it started.</summary>
        public bool IsLate { get; init; }

        public ulong Id { get; init; }

        /// <summary>The cluster version that its database had at the start.</summary>
        public EtcdVersion? InDatabase { get; init; }

        /// <summary>Index of the last entry whose effects its database had at the start.</summary>
        public ulong Known { get; init; }

        /// <summary>Index at which it was last compared with the others.</summary>
        public ulong Compared { get; set; }

        public EtcdVersion? Version { get; set; }

        /// <summary>The applied index at which it was last seen with <see cref="Version"/>.</summary>
        public ulong VersionAt { get; set; }

        /// <summary>How often in a row it ran in a cluster of a newer release.</summary>
        public int LooksTooOld { get; set; }

        public EtcdVersion? Storage { get; set; }

        /// <summary>The index that its database had reached when it was last seen with <see cref="Storage"/>.</summary>
        public ulong StorageAt { get; set; }

        public long AboveOldFormSince { get; set; } = long.MaxValue;
    }
}
