using Google.Protobuf;
using Netcd.Bench.Servers;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using static Netcd.Bench.Load.KubernetesObjects;

namespace Netcd.Bench.Load;

/// <summary>The objects of a simulated Kubernetes cluster, which several loads can use one after another.</summary>
internal sealed class KubernetesData
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);

    private long _historyEnd;

    private KubernetesData(KubernetesCluster cluster, Sizes sizes) =>
        (Cluster, Sizes, Pod) = (cluster, sizes, Filler.Value(sizes.PodBytes));

    public KubernetesCluster Cluster { get; }

    public Sizes Sizes { get; }

    /// <summary>The value of every pod.</summary>
    public ByteString Pod { get; }

    /// <summary>The current revision of each node's Lease object.</summary>
    public long[] Revisions { get; private set; } = [];

    /// <summary>The number of renewals so far, which also names the events.</summary>
    public int Renewals { get; set; }

    /// <summary>Creates the pods and the Lease objects in an empty cluster.</summary>
    public static async Task<KubernetesData> CreateAsync(KubernetesCluster cluster, Sizes sizes)
    {
        var data = new KubernetesData(cluster, sizes);
        ClusterMember leader = await cluster.Processes.LeaderAsync();
        var grant = new LeaseGrantRequest { ID = EventLease, TTL = 3600 };
        await leader.CallAsync("Lease/LeaseGrant", grant, LeaseGrantResponse.Parser);
        await data.FillAsync(Pods, sizes.Pods);
        data.Revisions = await data.FillAsync(Leases, sizes.Nodes);
        return data;
    }

    /// <summary>Writes every Lease object and some pods again, so that a compaction has history to remove.</summary>
    public async Task AddHistoryAsync(int pods = 0)
    {
        await FillAsync(Pods, pods);
        Revisions = await FillAsync(Leases, Sizes.Nodes);
        _historyEnd = Revisions.Max();
    }

    /// <summary>Removes the history that <see cref="AddHistoryAsync"/> made.</summary>
    /// <param name="waits">Whether to wait until the leader has finished the compaction.</param>
    public async Task CompactAsync(bool waits)
    {
        ClusterMember leader = await Cluster.Processes.LeaderAsync();
        var request = new CompactionRequest { Revision = _historyEnd, Physical = waits };
        await leader.CallAsync("KV/Compact", request, CompactionResponse.Parser, Timeout);
    }

    /// <returns>The revision of each object.</returns>
    private async Task<long[]> FillAsync(string resource, int count) =>
        await MemberFill.RunAsync(await Cluster.Processes.LeaderAsync(), count, number => Put(resource, number, Pod));
}
