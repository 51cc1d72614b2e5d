using Netcd.Server.Options;
using Netcd.Server.Options.Validation;

namespace Netcd.Server.Hosting;

/// <summary>
/// Settings for bootstrapping or joining a cluster. A member that already has data ignores the initial cluster, the
/// token and the discovery settings.
/// </summary>
public sealed record ClusterOptions
{
    /// <summary>The initial members as <c>name=url,name=url</c>. Leave it empty if you use discovery.</summary>
    public string InitialCluster { get; init; } = "default=http://localhost:2380";

    /// <summary>True to bootstrap a new cluster, or false to join an existing one.</summary>
    public bool IsNew { get; init; } = true;

    /// <summary>A string that is hashed into the cluster ID and the member IDs, to keep clusters apart.</summary>
    public string Token { get; init; } = MemberDefaults.Values.InitialClusterToken;

    /// <summary>Whether to reject membership changes that would cause a loss of quorum.</summary>
    public bool StrictReconfigCheck { get; init; } = true;

    /// <summary>The maximum number of learners in the cluster.</summary>
    public int MaxLearners { get; init; } = MemberDefaults.Values.MaxLearners;

    /// <summary>The name of the Kubernetes StatefulSet that runs this member, or an empty string.</summary>
    public string StatefulSet { get; init; } = "";

    /// <summary>
    /// Whether to connect to peers from an advertised address (feature gate <c>SetMemberLocalAddr</c>).
    /// </summary>
    public bool SetMemberLocalAddress { get; init; }

    /// <summary>The URL of a v2 discovery service, or an empty string.</summary>
    public string DiscoveryUrl { get; init; } = "";

    /// <summary>
    /// What to do if the discovery service already has all its members: <c>exit</c> or <c>proxy</c>. The default,
    /// <c>auto</c>, exits when emulating etcd 3.6 or later and becomes a proxy otherwise.
    /// </summary>
    public string DiscoveryFallback { get; init; } = ReleaseDefaults.Auto;

    /// <summary>The URL of an HTTP proxy for reaching the discovery service, or an empty string.</summary>
    public string DiscoveryProxy { get; init; } = "";

    /// <summary>The DNS domain whose SRV records list the initial members, or an empty string.</summary>
    public string DiscoverySrv { get; init; } = "";

    /// <summary>A suffix for the service name in the SRV records.</summary>
    public string DiscoverySrvName { get; init; } = "";

    /// <summary>Settings for a v3 discovery service.</summary>
    public DiscoveryV3Options DiscoveryV3 { get; init; } = new();
}
