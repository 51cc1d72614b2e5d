using Netcd.Client;
using Netcd.Diagnosis.Sampling;
using Netcd.WebConsole.Cluster;

namespace Netcd.WebConsole.Sessions;

/// <summary>Somebody who looks at the console: a client with exactly that user's rights.</summary>
/// <param name="Client">Makes the calls.</param>
/// <param name="User">The etcd user; null: nobody is signed in.</param>
/// <param name="Sampler">Looks at the members, for all viewers together where the source does not depend on them.</param>
/// <param name="Insight">What only a member of netcd knows; null: the console stands in front of another server.</param>
internal sealed record Viewer(EtcdClient Client, string? User, ClusterSampler Sampler, IMemberInsight? Insight)
{
    /// <summary>Finds the user's permissions.</summary>
    public AccessLookup Access { get; } = new(Client, User, Insight);

    /// <summary>Canceled when the user signs out or the sign-in expires.</summary>
    public CancellationToken SignedOut { get; init; }
}
