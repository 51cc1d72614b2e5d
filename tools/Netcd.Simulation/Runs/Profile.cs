using Netcd.Core.Runtime.World;
using Netcd.Simulation.Faults;

namespace Netcd.Simulation.Runs;

/// <summary>A family of runs: how many members, what goes wrong, who works.</summary>
/// <param name="Name">For the command line.</param>
/// <param name="Description">One line.</param>
/// <param name="Sizes">Cluster sizes to draw from.</param>
/// <param name="Faults">Kinds to draw from.</param>
internal sealed record Profile(string Name, string Description, IReadOnlyList<int> Sizes, IReadOnlyList<FaultKind> Faults)
{
    /// <summary>Faults per simulated second.</summary>
    public double FaultRate { get; init; } = 0.7;

    /// <summary>How long clients work and faults happen.</summary>
    public TimeSpan Length { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Clients that send every kind of key-value request.</summary>
    public int KvClients { get; init; } = 4;

    /// <summary>The connections of a client that floods one member, or 0 for no such client.</summary>
    public int GreedyConnections { get; init; }

    /// <summary>The bytes that each member's heap may use.</summary>
    public long Memory { get; init; } = long.MaxValue;

    /// <summary>The wider generators, or null for none.</summary>
    public Breadth? Breadth { get; init; }

    /// <summary>Streams of watchers.</summary>
    public int WatchClients { get; init; } = 1;

    /// <summary>Owners of expiring leases.</summary>
    public int LeaseClients { get; init; } = 1;

    /// <summary>Clients that fight for a lock.</summary>
    public int LockClients { get; init; }

    /// <summary>The number of clients of the Lock and Election services.</summary>
    public int Contenders { get; init; }

    /// <summary>Clients that behave like a Kubernetes API server.</summary>
    public int KubernetesClients { get; init; }

    /// <summary>Clients of the v2 key space. Only a cluster of 3.5 has one: with a single client half of the runs do without it.</summary>
    public int V2Clients { get; init; }

    /// <summary>Clients of a user whose rights an operator changes; 0 leaves authentication off.</summary>
    public int AuthClients { get; init; }

    /// <summary>Writers of what members of 3.6 write about members and versions.</summary>
    public int NewerMembers { get; init; }

    /// <summary>Whether members get other settings for each start, and the operator adds several learners.</summary>
    public bool ChangesSettings { get; init; }

    /// <summary>Operators who raise and downgrade the releases of members and cluster.</summary>
    public int ReleaseOperators { get; init; }

    /// <summary>Between how many voters an operator keeps the cluster, who adds, promotes and removes members and moves the leader; null for no operator.</summary>
    public (int Min, int Max)? Voters { get; init; }

    /// <summary>Clients on registers, whose history is searched for a linearization without looking at revisions.</summary>
    public int RegisterClients { get; init; } = 1;

    /// <summary>How long clients of registers and of all key-value requests wait for an answer before they ask somebody else something else.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>Whether the disks of the initial members have the rules of Windows for open files.</summary>
    public bool HasWindowsDisks { get; init; }

    /// <summary>Whether some members have a longer election timeout, and are often made the leader.</summary>
    public bool HasUnevenTimeouts { get; init; }

    /// <summary>Whether the databases reach their quota, which is raised when the faults end.</summary>
    public bool FillsDatabase { get; init; }

    /// <summary>Whether half of the members are lost, and the others take over.</summary>
    public bool LosesSite { get; init; }

    /// <summary>Whether the run is a series of mishaps that split the history, instead of faults under load.</summary>
    public bool HasMishaps { get; init; }

    /// <summary>Whether the run is a series of events that continue or split the history of a backup.</summary>
    public bool HasBackupHistories { get; init; }

    /// <summary>Runs a story instead of faults under load, unless it is null. It gets the seed.</summary>
    public Action<Cluster.SimCluster, int>? Story { get; init; }

    /// <summary>Whether the run is a series of restores, instead of faults under load.</summary>
    public bool HasRestores { get; init; }

    /// <summary>Whether members back up, and moments of the run are restored.</summary>
    public bool ChecksBackups { get; init; }

    /// <summary>Whether clusters are recovered from what some disks hold at moments of the run.</summary>
    public bool ChecksRecovery { get; init; }

    /// <summary>Whether repairs are slow, so that many writes and Raft snapshots happen during each.</summary>
    public bool HasSlowRepairs { get; init; }

    /// <summary>Whether the run ends with damage to any number of members.</summary>
    public bool EndsWithWideDamage { get; init; }

    /// <summary>Whether one fault of a minority is caused, and every call is timed while it lasts.</summary>
    public bool ChecksAvailability { get; init; }

    /// <summary>Whether the members are far apart. The run then lasts as long as its timeouts require.</summary>
    public DistanceKind Distance { get; init; }

    /// <summary>Rare branches that most members take in every run.</summary>
    public IReadOnlyList<BuggifyPoint> Branches { get; init; } = [];

    /// <summary>Mean time between compactions, zero for none.</summary>
    public TimeSpan CompactionInterval { get; init; } = TimeSpan.FromSeconds(1);
}
