using System.Net.Sockets;
using Netcd.Server.Hosting;

namespace Netcd.Server.Listeners;

/// <summary><c>--socket-reuse-port</c>: .NET sets SO_REUSEADDR on every listener by itself, but has no name for SO_REUSEPORT.</summary>
internal static class PortSharing
{
    private const int SocketLevel = 1;
    private const int ReusePort = 15;

    /// <summary>What to do with the listening socket of a URL; null for nothing.</summary>
    public static Action<Socket>? For(UrlOptions options, EtcdUrl url) => options.ReusePort && !url.IsUnixSocket ? Share : null;

    private static void Share(Socket socket)
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new PlatformNotSupportedException("--socket-reuse-port is only supported on Linux");
        }

        socket.SetRawSocketOption(SocketLevel, ReusePort, BitConverter.GetBytes(1));
    }
}
