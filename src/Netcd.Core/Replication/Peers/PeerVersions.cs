using Netcd.Core.Membership;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Replication.Peers;

/// <summary>What a member says about versions.</summary>
/// <param name="Server">Its own, e.g. <c>3.5.33</c>.</param>
/// <param name="Cluster">The cluster's, e.g. <c>3.5.0</c>, or <c>not_decided</c>.</param>
/// <param name="Storage">Of its database, e.g. <c>3.6.0</c>, or <c>unknown</c>; null from servers that do not tell, which are those up to 3.5.</param>
internal sealed record PeerVersions(string Server, string Cluster, string? Storage = null)
{
    /// <summary>What a member says.</summary>
    public static PeerVersions Of(ClusterMembership membership, EtcdVersion? storage) => new(
        membership.Release.ToString(),
        membership.View.ClusterVersion?.ToString() ?? "not_decided",
        membership.Release.HasStorageVersion ? storage?.ToString() ?? "unknown" : null);
}
