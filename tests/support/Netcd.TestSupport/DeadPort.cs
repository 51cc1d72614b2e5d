using System.Net;
using System.Net.Sockets;

namespace Netcd.TestSupport;

/// <summary>A port of loopback that refuses connections as long as this lives: it is taken, so that no server gets it, and nobody listens.</summary>
internal sealed class DeadPort : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp);

    /// <summary>Takes it.</summary>
    public DeadPort() => _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    /// <summary>Its address: <c>127.0.0.1:PORT</c>.</summary>
    public string Endpoint => $"127.0.0.1:{((IPEndPoint)_socket.LocalEndPoint!).Port}";

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();
}
