using Netcd.Core.Membership;
using Netcd.Simulation.Verification;

namespace Netcd.Simulation.Tests.Verification;

public sealed class InheritedVersionTests
{
    private static readonly EtcdVersion V35 = EtcdVersion.Cluster(3, 5);
    private static readonly EtcdVersion V36 = EtcdVersion.Cluster(3, 6);
    private static readonly EtcdVersion V37 = EtcdVersion.Cluster(3, 7);

    [Fact]
    public void Only_the_inherited_version_may_fall_to_the_minimum_or_the_older_member()
    {
        var inherited = new InheritedVersion(V36);
        inherited.OnIgnoredBy(V35);

        Assert.True(inherited.MayFall(V36, V35, 5));
        Assert.True(inherited.MayFall(V36, EtcdVersion.MinCluster, 5));
        Assert.False(inherited.MayFall(V36, EtcdVersion.Cluster(3, 4), 5));
        Assert.False(inherited.MayFall(V37, V35, 5));
    }

    [Fact]
    public void Version_that_the_log_has_raised_again_must_not_fall()
    {
        var inherited = new InheritedVersion(V36);
        inherited.OnIgnoredBy(V35);

        inherited.OnSeen(V36, 5);
        inherited.OnSeen(V35, 10);
        inherited.OnSeen(V36, 20);

        Assert.True(inherited.MayFall(V36, V35, 5));
        Assert.False(inherited.MayFall(V36, V35, 20));
    }
}
