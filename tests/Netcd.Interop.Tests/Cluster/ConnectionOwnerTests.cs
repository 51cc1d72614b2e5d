using System.Net;
using System.Net.Sockets;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Cluster;

/// <summary>A connection that the relay cannot attribute to a member bypasses every simulated partition.</summary>
public sealed class ConnectionOwnerTests
{
    [LinuxFact]
    public async Task Another_connection_from_the_same_source_port_is_not_mistaken_for_the_one_asked_about()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var server = (IPEndPoint)listener.LocalEndpoint;
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(server);
        var source = (IPEndPoint)client.LocalEndPoint!;
        var otherServer = new IPEndPoint(IPAddress.Parse("127.0.0.2"), server.Port);

        Assert.Equal(Environment.ProcessId, await ConnectionOwner.FindAsync(source, server, [Environment.ProcessId]));
        Assert.Null(await ConnectionOwner.FindAsync(source, otherServer, [Environment.ProcessId]));
    }
}
