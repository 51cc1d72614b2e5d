using Netcd.Core.Membership;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;

namespace Netcd.Server.Tests.Releases;

/// <summary>Defaults that a release of etcd changed.</summary>
public sealed class DefaultTests
{
    [Theory]
    [InlineData(null, false, "auto", false)]
    [InlineData(null, true, "auto", true)]
    [InlineData("3.5", false, "auto", true)]
    [InlineData("3.6", false, "proxy", true)]
    [InlineData("3.5", false, "exit", false)]
    public void A_full_discovery_cluster_makes_a_proxy_only_of_old_releases(string? line, bool servesV2, string fallback, bool isProxy)
    {
        var options = new EtcdOptions { V2 = new V2Options { Enable = servesV2 }, Cluster = new ClusterOptions { DiscoveryUrl = "http://127.0.0.1:1/x", DiscoveryFallback = fallback } };
        options = options with { Member = options.Member with { Release = line is null ? null : EtcdRelease.Parse(line) } };
        Assert.Equal(isProxy, ReleaseDefaults.FallsBackToProxy(options));
        Assert.False(ReleaseDefaults.FallsBackToProxy(options with { Cluster = options.Cluster with { DiscoveryUrl = "" } }));
    }

    [Theory]
    [InlineData("3.5", "auto", "not-yet")]
    [InlineData("3.6", "auto", "write-only")]
    [InlineData("3.7", "not-yet", "write-only")]
    [InlineData("3.6", "write-only-skip-check", "write-only-skip-check")]
    [InlineData("3.5", "gone", "gone")]
    public void The_v2_store_is_further_gone_since_3_6(string line, string setting, string stage) =>
        Assert.Equal(stage, Core.Bootstrap.ReleaseChoice.V2Stage(setting, EtcdRelease.Parse(line)!));
}
