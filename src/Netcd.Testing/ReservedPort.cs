using System.Net;
using System.Net.Sockets;

namespace Netcd.Testing;

/// <summary>A free loopback port that a member keeps across restarts.</summary>
internal sealed class ReservedPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ReservedPort()
    {
        _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Url = $"http://{_socket.LocalEndPoint}";

        // While this socket is bound, Linux gives its port to no other test but lets the member listen on it. Other
        // systems would refuse the member too.
        if (!OperatingSystem.IsLinux())
        {
            _socket.Dispose();
        }
    }

    /// <summary>The HTTP URL of the port.</summary>
    public string Url { get; }

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();
}
