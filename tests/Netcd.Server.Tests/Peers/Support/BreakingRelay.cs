using System.Net;
using System.Net.Sockets;

namespace Netcd.Server.Tests.Peers.Support;

/// <summary>Passes connections on to a server, and closes each when its client has sent a number of bytes.</summary>
internal sealed class BreakingRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly IPEndPoint _server;
    private readonly int _limit;

    public BreakingRelay(IPEndPoint server, int limit)
    {
        (_server, _limit) = (server, limit);
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = PassAsync(await _listener.AcceptSocketAsync());
        }
    }

    private async Task PassAsync(Socket socket)
    {
        await using var client = new NetworkStream(socket, ownsSocket: true);
        using var server = new TcpClient();
        await server.ConnectAsync(_server);
        await Task.WhenAny(server.GetStream().CopyToAsync(client), CopySomeAsync(client, server.GetStream()));
    }

    private async Task CopySomeAsync(Stream from, Stream to)
    {
        byte[] buffer = new byte[64 << 10];
        for (int sent = 0, count; sent < _limit && (count = await from.ReadAsync(buffer)) > 0; sent += count)
        {
            await to.WriteAsync(buffer.AsMemory(0, count));
        }
    }
}
