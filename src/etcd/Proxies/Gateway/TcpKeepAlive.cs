using System.Net.Sockets;

namespace Netcd.Etcd.Proxies.Gateway;

/// <summary>Ends connections whose peer has vanished. An idle watch would otherwise stay silent forever.</summary>
internal static class TcpKeepAlive
{
    private const int LinuxUserTimeout = 18;
    private const int MemberTimeoutMilliseconds = 10_000;

    /// <summary>Applies Go's defaults, which tolerate a client that is away for two minutes.</summary>
    public static void ForClient(Socket socket) => Enable(socket, idleSeconds: 15, intervalSeconds: 15, probes: 9);

    /// <summary>Gives a member ten seconds, because the client can continue at another one.</summary>
    public static void ForMember(Socket socket)
    {
        Enable(socket, idleSeconds: 5, intervalSeconds: 1, probes: 5);
        if (OperatingSystem.IsLinux())
        {
            // No probes are sent while data is unacknowledged, and retransmissions continue for 15 minutes.
            socket.SetRawSocketOption(
                (int)SocketOptionLevel.Tcp, LinuxUserTimeout, BitConverter.GetBytes(MemberTimeoutMilliseconds));
        }
    }

    private static void Enable(Socket socket, int idleSeconds, int intervalSeconds, int probes)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, idleSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, intervalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, probes);
    }
}
