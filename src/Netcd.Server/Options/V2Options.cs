using Netcd.Server.Options.Validation;

namespace Netcd.Server.Hosting;

/// <summary>Settings for the v1 and v2 APIs and the v2 proxy.</summary>
public sealed record V2Options
{
    /// <summary>Whether to serve the v2 API. The member must emulate etcd 3.5.</summary>
    public bool Enable { get; init; }

    /// <summary>Whether to serve the v1 API along with the v2 API.</summary>
    public bool EnableV1 { get; init; } = true;

    /// <summary>
    /// Whether a follower redirects writes to the leader, as etcd 0.x did, instead of forwarding them.
    /// </summary>
    public bool RedirectWrites { get; init; }

    /// <summary>Whether to act as a v2 discovery service, which issues tokens at <c>/new</c>.</summary>
    public bool ServesDiscovery { get; init; }

    /// <summary>Must be empty. In etcd, it serves the v2 API from v3 keys, which netcd does not support.</summary>
    public string EmulationPrefix { get; init; } = "";

    /// <summary>
    /// The stage of the v2 store's removal: <c>not-yet</c>, <c>write-only</c>, <c>write-only-skip-check</c>,
    /// <c>write-only-drop-data</c> or <c>gone</c>. The default, <c>auto</c>, follows the emulated etcd version.
    /// </summary>
    public string Deprecation { get; init; } = ReleaseDefaults.Auto;

    /// <summary>The mode of the v2 proxy: <c>off</c>, <c>readonly</c> or <c>on</c>.</summary>
    public string ProxyMode { get; init; } = "off";

    /// <summary>How long the v2 proxy avoids an endpoint after it fails.</summary>
    public TimeSpan ProxyFailureWait { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How often the v2 proxy refreshes its list of endpoints.</summary>
    public TimeSpan ProxyRefreshInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The v2 proxy's timeout for connecting to a member.</summary>
    public TimeSpan ProxyDialTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The v2 proxy's write timeout.</summary>
    public TimeSpan ProxyWriteTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The v2 proxy's read timeout, or zero for no limit.</summary>
    public TimeSpan ProxyReadTimeout { get; init; }
}
