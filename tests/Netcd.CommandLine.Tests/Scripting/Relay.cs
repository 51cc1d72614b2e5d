using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Netcd.CommandLine.Tests.Scripting;

/// <summary>Forwards connections to one server. It refuses them until it is started.</summary>
internal sealed class Relay : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly IPEndPoint _server;

    public Relay(string server)
    {
        _server = IPEndPoint.Parse(server);
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
    }

    public string Endpoint => $"{_listener.LocalEndPoint}";

    /// <summary>If it is set, the relay acts as an HTTP proxy and sends this status.</summary>
    public string? ProxyStatus { get; init; }

    /// <summary>The last request to the proxy.</summary>
    public string Request { get; private set; } = "";

    public void Start()
    {
        _listener.Listen();
        _ = AcceptAsync();
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptAsync());
        }
    }

    private async Task ForwardAsync(Socket accepted)
    {
        using var client = new NetworkStream(accepted, ownsSocket: true);
        if (ProxyStatus is not null)
        {
            // The client sends nothing more until it has the response.
            using var reader = new StreamReader(client, leaveOpen: true);
            var request = new StringBuilder();
            while (await reader.ReadLineAsync() is { Length: > 0 } line)
            {
                request.Append(line).Append('\n');
            }

            Request = request.ToString();
            await client.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {ProxyStatus}\r\nVia: test\r\n\r\n"));
        }

        using var server = new TcpClient();
        await server.ConnectAsync(_server);
        await Task.WhenAny(client.CopyToAsync(server.GetStream()), server.GetStream().CopyToAsync(client));
    }
}
