using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;

namespace Netcd.Rpc.Connections;

/// <summary>Lets a listener on <c>0.0.0.0</c> or <c>::</c> accept both IPv4 and IPv6, as Go's listeners do.</summary>
internal static class DualStack
{
    /// <summary>Creates a TCP socket for listening. On a host without IPv6, both wildcards mean IPv4.</summary>
    /// <param name="endPoint">The address that the user has configured.</param>
    /// <param name="bindTo">The address to which the caller must bind the socket.</param>
    /// <exception cref="SocketException">The system does not support the address family.</exception>
    public static Socket CreateListener(IPEndPoint endPoint, out IPEndPoint bindTo)
    {
        bool isWildcard = endPoint.Address.Equals(IPAddress.Any) || endPoint.Address.Equals(IPAddress.IPv6Any);
        bindTo = isWildcard
            ? new IPEndPoint(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, endPoint.Port)
            : endPoint;
        var socket = new Socket(bindTo.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (bindTo.Address.Equals(IPAddress.IPv6Any))
        {
            socket.DualMode = true;
        }

        return socket;
    }

    /// <summary>
    /// Turns an address such as <c>::ffff:192.0.2.1</c>, under which such a listener sees an IPv4 client, into the IPv4
    /// address. Any other end point is returned unchanged.
    /// </summary>
    [return: NotNullIfNotNull(nameof(endPoint))]
    public static EndPoint? Unmap(EndPoint? endPoint) => endPoint is IPEndPoint { Address.IsIPv4MappedToIPv6: true } ip
        ? new IPEndPoint(ip.Address.MapToIPv4(), ip.Port)
        : endPoint;
}
