namespace Netcd.Embedded.Tests;

/// <summary>A library that was compiled against release c420cf29 names these assemblies in its references.</summary>
public sealed class ForwardedTypeTests
{
    [Theory]
    [InlineData("Netcd.Server.Hosting.EtcdOptions, Netcd.Network")]
    [InlineData("Netcd.Classic.V2Proxy.HostedProxy, Netcd.Classic")]
    [InlineData("Netcd.Offline.SnapshotRestore, Netcd.Offline")]
    [InlineData("Netcd.WebConsole.ConsoleSite, Netcd.Console")]
    [InlineData("Netcd.WebConsole.Cluster.MetricsPage, Netcd.Console")]
    [InlineData("Netcd.WebConsole.Cluster.MetricsPage, Netcd.WebConsole")]
    public void A_type_loads_from_the_assembly_that_it_was_released_in(string name) =>
        Assert.NotNull(Type.GetType(name));
}
