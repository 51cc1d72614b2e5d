using Netcd.Core.Membership;
using Netcd.Server.Hosting;

namespace Netcd.Server.Options.Validation;

/// <summary>Resolves the settings whose default depends on the emulated etcd version.</summary>
internal static class ReleaseDefaults
{
    /// <summary>The text of a setting that is left to the release.</summary>
    public const string Auto = "auto";

    /// <summary>The release of a server as far as its settings tell: its data may know better.</summary>
    public static EtcdRelease Expected(EtcdOptions options) =>
        options.Member.Release ?? (options.V2.Enable || options.Classic.IsUsed ? EtcdRelease.V35 : EtcdRelease.Newest);

    /// <summary><c>--discovery-fallback</c>. Only servers without data ask.</summary>
    public static bool FallsBackToProxy(EtcdOptions options) =>
        options.Cluster is { DiscoveryUrl.Length: > 0, DiscoveryFallback: var fallback }
        && (fallback == Auto ? !Expected(options).IsSince(EtcdRelease.V36.Line) : fallback == "proxy");
}
