using Netcd.Client;
using Netcd.Core.Membership;
using Netcd.Rpc;
using Netcd.Server.Tests.Support;
using Netcd.Server.Tests.Tls;
using static Netcd.Server.Tests.Access.AccessSetup;

namespace Netcd.Server.Tests.Access;

public sealed class PeerPortTests
{
    [Theory]
    [InlineData("3.5", false, true)]
    [InlineData("3.5", true, false)]
    [InlineData("3.6", false, false)]
    public async Task Keys_are_served_only_at_3_5_and_never_around_a_required_certificate(
        string version, bool requiresCertificates, bool isServed)
    {
        using var authority = new TestAuthority();
        await using RunningServer server = await RunningServer.StartAsync(
            EtcdRelease.Parse(version)!,
            options => requiresCertificates ? options.WithCertificates(authority) : options);
        await using EtcdClient client = Connect(server.PeerUrl());

        Exception? refusal = await Record.ExceptionAsync(() => client.Kv.PutAsync("k", "v"));

        Assert.Equal(isServed, refusal is null);
        Assert.True(isServed || refusal is RpcException && refusal.Message.Contains("use a client URL"), $"{refusal}");
        Assert.StartsWith(version, (await client.Maintenance.StatusAsync()).Version);
        Assert.Equal(200, (await server.SendAsync("GET", server.PeerUrl() + "/members")).Status);
    }
}
