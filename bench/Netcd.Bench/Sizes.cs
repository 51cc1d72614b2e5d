namespace Netcd.Bench;

/// <summary>How much load and data the rows use.</summary>
internal sealed record Sizes
{
    /// <summary>For a report that counts.</summary>
    public static Sizes Full { get; } = new();

    /// <summary>For a first look.</summary>
    public static Sizes Quick { get; } = new()
    {
        Requests = 10_000,
        LoneRequests = 3_000,
        OrdinaryTime = TimeSpan.FromSeconds(0.5),
        V2Time = TimeSpan.FromSeconds(1),
        PrefixKeys = 40_000,
        PageRequests = 500,
        WatchStreams = 20,
        FanOutPuts = 20,
        Leases = 1_000,
        IdleConnections = 100,
        Keys = [10_000, 50_000],
        MostKeys = null,
        GrowthPuts = 5_000,
        Revisions = 50_000,
        Nodes = 10_000,
        Pods = 10_000,
        ListedPods = 2_000,
        PodGigabytes = 1,
        RenewalsPerSecond = 1_000,
        KubernetesTime = TimeSpan.FromSeconds(3),
        JoinKeys = 20_000,
        InterfaceKeys = 5_000,
        Crowd = 20_000,
        LargeKeys = 200_000,
        Settling = TimeSpan.FromSeconds(1),
    };

    /// <summary>Requests of 1,000 clients.</summary>
    public int Requests { get; private init; } = 50_000;

    /// <summary>Requests of a single client.</summary>
    public int LoneRequests { get; private init; } = 5_000;

    /// <summary>How long puts are started in each row of the ordinary conditions.</summary>
    public TimeSpan OrdinaryTime { get; private init; } = TimeSpan.FromSeconds(3);

    /// <summary>How long the v2 API is under load.</summary>
    public TimeSpan V2Time { get; private init; } = TimeSpan.FromSeconds(5);

    /// <summary>Keys of 256 B under the prefix that is read as a whole.</summary>
    public int PrefixKeys { get; private init; } = 400_000;

    /// <summary>Reads of 1,000 keys.</summary>
    public int PageRequests { get; private init; } = 2_000;

    /// <summary>Watch streams, each with 100 watchers.</summary>
    public int WatchStreams { get; private init; } = 100;

    /// <summary>Puts that reach all watchers.</summary>
    public int FanOutPuts { get; private init; } = 300;

    /// <summary>Leases granted and kept alive.</summary>
    public int Leases { get; private init; } = 10_000;

    /// <summary>Connections with one stream of 100 idle watchers each.</summary>
    public int IdleConnections { get; private init; } = 1_000;

    /// <summary>Key counts at which the cost of a put is measured; at the last one memory and maintenance too.</summary>
    public IReadOnlyList<int> Keys { get; private init; } = [10_000, 100_000, 1_000_000];

    /// <summary>One more key count for the cost of a put, measured in the first round only.</summary>
    public int? MostKeys { get; private init; } = 5_000_000;

    /// <summary>Puts at each key count.</summary>
    public int GrowthPuts { get; private init; } = 50_000;

    /// <summary>Revisions to compact.</summary>
    public int Revisions { get; private init; } = 1_000_000;

    /// <summary>Nodes of the Kubernetes cluster.</summary>
    public int Nodes { get; private init; } = 130_000;

    /// <summary>Pods of the Kubernetes cluster.</summary>
    public int Pods { get; private init; } = 150_000;

    /// <summary>The size of a pod.</summary>
    public int PodBytes { get; private init; } = 3_000;

    /// <summary>The number of renewals for each pod update and event.</summary>
    public int RenewalsPerPodUpdate { get; private init; } = 20;

    /// <summary>The number of large pods in a whole list.</summary>
    public int ListedPods { get; private init; } = 10_000;

    /// <summary>The size of the snapshot of <c>--recovery</c>.</summary>
    public int RecoveryGigabytes { get; init; } = 1;

    /// <summary>The largest database of pods that <c>--limits</c> creates.</summary>
    public int PodGigabytes { get; init; } = 30;

    /// <summary>The rate at which all nodes together renew their leases, if each does so every ten seconds.</summary>
    public int RenewalsPerSecond { get; private init; } = 13_000;

    /// <summary>How long the Kubernetes load is measured.</summary>
    public TimeSpan KubernetesTime { get; private init; } = TimeSpan.FromSeconds(15);

    /// <summary>The keys of 1 KiB that a new member receives. They make a database of 1 GB.</summary>
    public int JoinKeys { get; private init; } = 725_000;

    /// <summary>The larger of the two sizes of <c>--interfaces</c>.</summary>
    public int InterfaceKeys { get; private init; } = 50_000;

    /// <summary>Watchers, and leases, at the limits.</summary>
    public int Crowd { get; private init; } = 1_000_000;

    /// <summary>Keys at the limits.</summary>
    public int LargeKeys { get; init; } = 10_000_000;

    /// <summary>Size of their values.</summary>
    public int LargeValueBytes { get; init; } = 1024;

    /// <summary>Pause before memory is read.</summary>
    public TimeSpan Settling { get; private init; } = TimeSpan.FromSeconds(5);

    /// <summary>Returns the sizes of a Kubernetes cluster whose load comes mostly from pods of 15 KB.</summary>
    public Sizes WithLargePods(int pods) => this with
    {
        Pods = pods,
        PodBytes = 15_000,
        Nodes = 5_000,
        RenewalsPerSecond = 500,
        RenewalsPerPodUpdate = 1,
        KubernetesTime = KubernetesTime * 0.6,
    };

    /// <summary>1,000 as "1 k", 1,000,000 as "1 M", others with separators.</summary>
    public static string Short(int count) => count switch
    {
        >= 1_000_000 when count % 1_000_000 == 0 => $"{count / 1_000_000} M",
        >= 1_000 when count % 1_000 == 0 => $"{count / 1_000} k",
        _ => $"{count:N0}",
    };
}
