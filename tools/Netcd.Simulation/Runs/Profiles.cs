using Netcd.Core.Runtime.World;
using static Netcd.Simulation.Faults.FaultKind;

namespace Netcd.Simulation.Runs;

/// <summary>All profiles of the command line.</summary>
internal static class Profiles
{
    private static readonly int[] One = [1];
    private static readonly int[] Three = [3];
    private static readonly int[] Many = [3, 3, 3, 5];

    /// <summary>In the order in which they are listed.</summary>
    public static readonly IReadOnlyList<Profile> All =
    [
        new("calm", "nothing goes wrong: what fails here is wrong without any fault", [1, 3, 3, 5], []) { V2Clients = 1, KubernetesClients = 1, LockClients = 2 },
        new("single", "one member: crashes at every disk effect, lost and torn writes", One, [PowerLoss, PowerLossAtEffect, PowerLossAtEffect, Kill, Stop, ChangeSettings]) { FaultRate = 1.5 },
        new("single-compact", "one member under constant compaction and defragmentation, with crashes", One, [PowerLossAtEffect, PowerLoss, Kill]) { FaultRate = 1.5, CompactionInterval = TimeSpan.FromMilliseconds(100), WatchClients = 2 },
        new("checkpoint", "members save their key index and defragment in small slices, compact, crash and fall behind", [1, 1, 3], [PowerLossAtEffect, PowerLoss, Kill, Kill, Stop, Isolate, SlowLoop]) { Branches = [BuggifyPoint.SmallCheckpointInterval, BuggifyPoint.SmallSlices], FaultRate = 1.5, LeaseClients = 3, CompactionInterval = TimeSpan.FromMilliseconds(300) },
        new("crash", "members are killed and come back", Many, [Kill, Kill, Stop, ChangeSettings, Pause]),
        new("crash-disk", "members lose power: unsynced writes are lost, torn, reordered", Many, [PowerLoss, PowerLossAtEffect, PowerLossAtEffect, PowerLossOfAll]) { FaultRate = 1 },
        new("windows", "members that cannot replace open files receive snapshots, defragment and crash", Three,
            [Isolate, Isolate, Kill, PowerLossAtEffect, PowerLossAtEffect])
        {
            HasWindowsDisks = true,
            Branches = [BuggifyPoint.SnapshotEarly, BuggifyPoint.LogCutShort],
            FaultRate = 1,
        },
        new("partition", "the network splits, one way and both ways", Many, [Isolate, Deafen, Mute, Split, CutLink]),
        new("elections", "leaders die soon after their election, again and again", [5], [KillLeaders]) { Branches = [BuggifyPoint.SmallRaftBatches], FaultRate = 0.3, KvClients = 6, LeaseClients = 0, WatchClients = 0 },
        new("network", "messages are lost, late, doubled, out of order", Many, [Loss, SlowNetwork, Disorder, Clog]),
        new("reads", "impatient readers everywhere, and leaders that hear late what was said to them before they were replaced", Many, [Clog, Clog, LateAnswers, LateAnswers, Isolate, Pause]) { KvClients = 10, RegisterClients = 0, LeaseClients = 0, WatchClients = 0, Patience = TimeSpan.FromMilliseconds(200) },
        new(
            "follower-reads",
            "impatient readers at followers whose leader has restarted, or is cut off together with them",
            [3, 5],
            [Split, RestartLeader])
        {
            FaultRate = 1,
            Length = TimeSpan.FromSeconds(5),
            KvClients = 10,
            RegisterClients = 0,
            LeaseClients = 0,
            WatchClients = 0,
            Patience = TimeSpan.FromMilliseconds(100),
        },
        new("disk-errors", "slow, stuck, failing and full disks", Three, [SlowDisk, StuckSync, SlowLoop, FailSync, FailWrite, FullDisk]),
        new("clock", "calendars jump, clocks drift, processes stand still", Three, [ClockJump, ClockRate, Pause, Overload, SlowLoop, Kill]) { LeaseClients = 3 },
        new("lease", "many short leases and locks, with leader changes", Many, [Isolate, Kill, Pause, StuckSync, SlowLoop]) { LeaseClients = 5, LockClients = 3, KvClients = 1 },
        new(
            "locks",
            "clients of the Lock and Election services lose leases and keys, and retry around frozen members",
            Many,
            [Pause, Pause, Isolate, Kill, SlowLoop, PowerLossOfAll])
        {
            Contenders = 5,
            FaultRate = 0.4,
            Length = TimeSpan.FromSeconds(30),
            KvClients = 0,
            RegisterClients = 0,
            LeaseClients = 0,
            WatchClients = 0,
        },
        new(
            "uneven",
            "members have different election timeouts, and leaders fail while short leases are granted and renewed",
            Many,
            [Isolate, Isolate, Kill, Pause])
        {
            HasUnevenTimeouts = true,
            LeaseClients = 8,
            KvClients = 1,
            RegisterClients = 0,
            WatchClients = 0,
        },
        new("full", "the databases reach their quota while members crash", [1, 3], [Kill, SlowLoop])
        {
            FillsDatabase = true,
            Length = TimeSpan.FromSeconds(4),
            KvClients = 8,
            WatchClients = 0,
            CompactionInterval = TimeSpan.Zero,
        },
        new("watch", "many watchers, constant compaction, slow readers", Many, [Kill, Isolate, Pause, Overload, SlowLoop]) { WatchClients = 5, CompactionInterval = TimeSpan.FromMilliseconds(200), LeaseClients = 0 },
        new("kubernetes", "list, watch and optimistic updates, compaction, crashes", Many, [Kill, Isolate, PowerLoss]) { KubernetesClients = 5, KvClients = 1, CompactionInterval = TimeSpan.FromMilliseconds(500) },
        new("snapshot", "members fall behind until they need a snapshot", Three, [Isolate, Kill, PowerLossAtEffect, Loss, SlowLoop]) { FaultRate = 1, CompactionInterval = TimeSpan.FromMilliseconds(300) },
        new("snapshot-index", "snapshots bring the saved key index along, and their receivers crash", Three, [Isolate, Isolate, Kill, PowerLossAtEffect, FailWrite]) { Branches = [BuggifyPoint.SmallCheckpointInterval, BuggifyPoint.SnapshotEarly, BuggifyPoint.LogCutShort], FaultRate = 1, LeaseClients = 3, CompactionInterval = TimeSpan.FromSeconds(3) },
        new("members", "members join, are promoted, removed and replaced, leadership moves, with crashes and partitions", [3, 3, 5, 1], [Kill, Isolate, PowerLoss, Pause]) { Voters = (2, 5), FaultRate = 0.5, Length = TimeSpan.FromSeconds(15) },
        new(
            "settings",
            "members restart with other settings while learners are added, refused and promoted",
            [1, 3, 3],
            [Kill, Stop, Stop, PowerLoss])
        {
            Voters = (2, 5),
            ChangesSettings = true,
            FaultRate = 0.4,
            Length = TimeSpan.FromSeconds(20),
            KvClients = 1,
            RegisterClients = 0,
        },
        new("alone", "one member is the whole cluster, then is not, then is again, with crashes, partitions and slow members", One, [SlowLoop, SlowLoop, Isolate, Kill, KillSurvivor, Pause]) { Voters = (1, 2), FaultRate = 0.5, Length = TimeSpan.FromSeconds(15), KvClients = 8, LeaseClients = 0 },
        new("bit-rot", "bits flip in logs and snapshots of a minority", Many, [BitRot, Kill, PowerLoss]) { FaultRate = 0.4 },
        new("lost-files", "files of a stopped member are lost, emptied, or replaced by older copies; members of 3.6 write about themselves", [1, 3, 3, 5], [LoseFiles, LoseFiles, AgeFiles, AgeFiles, Stop, Kill]) { FaultRate = 1.5, NewerMembers = 1 },
        new("v2", "the v2 key space beside the v3 one, with crashes and partitions", Three, [Kill, PowerLoss, Isolate]) { V2Clients = 4, KvClients = 1, WatchClients = 0 },
        new("auth", "rights are given and taken, authentication goes on and off, with crashes and partitions", Many, [Kill, PowerLoss, Isolate, Pause]) { AuthClients = 4, KvClients = 2 },
        new("releases", "members of 3.4 to 3.7 side by side, raised and downgraded one by one, with crashes, partitions and elections in between", [3], [Kill, Kill, PowerLoss, PowerLossAtEffect, Isolate, Stop, Pause, SlowLoop]) { ReleaseOperators = 1, Length = TimeSpan.FromSeconds(25), KvClients = 3 },
        new("backup", "members back up while they crash, fall behind, see clocks jump and the store fill up; 50 moments are restored", [1, 3, 3], [Kill, PowerLossOfAll, Isolate, Pause, SlowLoop, ClockJump, FullBackupStore, FullBackupStore]) { ChecksBackups = true, AuthClients = 1, KvClients = 2, WatchClients = 0 },
        new("recovery", "new clusters are made from what a power failure leaves of some members", Many, [Isolate, Split, KillLeaders, PowerLossAtEffect, SlowDisk]) { ChecksRecovery = true, WatchClients = 0, Length = TimeSpan.FromSeconds(6) },
        new(
            "sites",
            "one of two sites is lost, the other takes over despite crashes, and the first returns at any step",
            [4, 4, 4, 2, 6],
            [])
        {
            LosesSite = true,
            Length = TimeSpan.FromSeconds(2),
            KvClients = 3,
            LeaseClients = 3,
        },
        new("rejoin", "members lose their disks, rejoin as learners and are promoted without an operator, with crashes and partitions", Many, [WipeDisk, WipeDisk, WipeDisk, Kill, PowerLossAtEffect, Isolate]) { Length = TimeSpan.FromSeconds(15), KvClients = 2 },
        new(
            "wiped",
            "a member loses its disk in an outage and restarts in a loop, in any order and with unreachable peers",
            Many,
            [WipeInOutage, WipeInOutage, WipeInOutage, Isolate, CutLink, PowerLossAtEffect])
        {
            Length = TimeSpan.FromSeconds(20),
            KvClients = 2,
        },
        new("sick-leader", "disks hang and loops are slow while many leases are renewed", Three, [StuckSync, SlowLoop])
        {
            LeaseClients = 8,
            KvClients = 2,
            WatchClients = 0,
        },
        new("stalled-leader", "the leader applies too slowly to confirm lease renewals", Three, [StallLeader])
        {
            FaultRate = 0.3,
            LeaseClients = 8,
            KvClients = 1,
            WatchClients = 0,
        },
        new(
            "failover",
            "leaders are suspected rightly and wrongly, links break, and members work ahead of a hung disk and crash",
            Many,
            [
                Kill, PowerLoss, Pause, Isolate, CutLink, CutLinkOneWay, FalseRefusal, Clog, StuckSync, SlowLoop,
                KillBehindStuckWal,
            ])
        {
            FaultRate = 1.5,
            LeaseClients = 4,
        },
        new("availability", "one lasting fault of a minority, during which every call must be quick", Many, [])
        {
            ChecksAvailability = true,
            Length = TimeSpan.FromSeconds(6),
            KvClients = 1,
        },
        new(
            "greedy",
            "a greedy client floods members that have little memory, while they crash",
            Many,
            [Kill])
        {
            Memory = 512 << 10,
            GreedyConnections = 80,
            FaultRate = 0.3,
            Length = TimeSpan.FromSeconds(5),
        },
        Distant("distant", "members are 1 to 500 ms apart, and every call must succeed", DistanceKind.Steady),
        Distant(
            "congested",
            "delays grow, links are narrow and packets are lost, and every call must succeed",
            DistanceKind.Congested),
        Distant(
            "deposed",
            "a distant leader is cut off and notices late, while its clients keep renewing leases",
            DistanceKind.LosesLeader),
        new(
            "damage",
            "disks damage any file of a minority at any moment, with crashes and partitions, and the members must heal",
            Many,
            [Damage, Kill, PowerLoss, PowerLossAtEffect, Stop, Isolate])
        {
            Branches = [BuggifyPoint.SmallCheckpointInterval],
            FaultRate = 1.5,
            Length = TimeSpan.FromSeconds(4),
            KvClients = 3,
            AuthClients = 1,
            RegisterClients = 0,
        },
        new("slow-repair", "a damaged member falls behind the writes while it repairs its database", Three, [Damage])
        {
            HasSlowRepairs = true,
            FaultRate = 1.5,
            Length = TimeSpan.FromSeconds(6),
            KvClients = 3,
            RegisterClients = 0,
        },
        new("cold-damage", "disks damage history that nobody reads, so only the scrubber can find it", Three, [Damage])
        {
            FaultRate = 1.5,
            Length = TimeSpan.FromSeconds(8),
            WatchClients = 0,
            LeaseClients = 0,
            RegisterClients = 0,
            CompactionInterval = TimeSpan.Zero,
        },
        new(
            "wide-damage",
            "values are damaged on any number of members, running or stopped, and every intact copy stays readable",
            [2, 3, 3, 3, 5],
            [Stop])
        {
            EndsWithWideDamage = true,
            Length = TimeSpan.FromSeconds(1),
            KvClients = 1,
            WatchClients = 0,
            LeaseClients = 0,
            RegisterClients = 0,
        },
        new("last-copy", "rollbacks, lost volumes, forced clusters and wrong dates destroy no last copy", [3, 3, 4], [])
        {
            HasMishaps = true,
        },
        WideProfiles.Restarts with { FaultRate = 0.5 },
        WideProfiles.Wide,
        new("histories", "restores and expiry after replacements, gaps, restores, rollbacks and splits", One, [])
        {
            HasBackupHistories = true,
        },
        new("guards", "one slip for each start guard, which must object before any harm is done", Three, [])
        {
            Story = Stories.Slips.Run,
        },
        new("operator", "an operator who makes no mistake, so that no guard may object", Three, [])
        {
            Story = Stories.SoundOperator.Run,
        },
        new("restores", "no revision or term returns after restores, forced starts and takeovers", [1, 3, 3, 5], [])
        {
            HasRestores = true,
        },
        new("overload", "many impatient clients at slow members, which refuse and drop what they cannot take", Three, [Overload, SlowLoop, SlowDisk, Clog]) { Branches = [BuggifyPoint.SmallApplyLag, BuggifyPoint.SmallBackendBuffer], KvClients = 24, RegisterClients = 0, LeaseClients = 2, FaultRate = 1.5, Length = TimeSpan.FromSeconds(4), Patience = TimeSpan.FromMilliseconds(500) },
        new("everything", "any three kinds of fault at once", [1, 3, 3, 5, 7], [Kill, PowerLoss, PowerLossAtEffect, PowerLossOfAll, Stop, Pause, Overload, SlowLoop, Isolate, Deafen, Mute, Split, CutLink, Loss, SlowNetwork, Disorder, Clog, SlowDisk, StuckSync, FailSync, FailWrite, FullDisk, ClockJump, ChangeSettings]) { FaultRate = 1.2, V2Clients = 1, AuthClients = 1, LockClients = 1, KubernetesClients = 1 },
    ];

    /// <summary>A profile by name.</summary>
    public static Profile? Find(string name) => All.FirstOrDefault(p => p.Name == name);

    private static Profile Distant(string name, string description, DistanceKind kind) =>
        new(name, description, Many, []) { Distance = kind, KvClients = 1, RegisterClients = 0 };
}
