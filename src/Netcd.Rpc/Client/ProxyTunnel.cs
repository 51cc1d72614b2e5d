using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Rpc.Connections;

namespace Netcd.Rpc.Client;

/// <summary>Connects through an HTTP proxy with CONNECT. The proxy resolves the name of the destination.</summary>
internal static class ProxyTunnel
{
    private const int MaxResponseLength = 64 * 1024;

    /// <summary>Connects through the proxy for the endpoint, or directly if it has none.</summary>
    /// <exception cref="IOException">The proxy cannot be reached, or has refused.</exception>
    /// <exception cref="SocketException">The endpoint cannot be reached directly.</exception>
    public static async ValueTask<Socket> ConnectAsync(
        EndPoint endPoint, IWebProxy? proxies, CancellationToken cancellation)
    {
        Uri? target = proxies is null ? null : endPoint switch
        {
            DnsEndPoint name => new Uri($"https://{name.Host}:{name.Port}"),
            IPEndPoint address => new Uri($"https://{address}"),
            _ => null,
        };
        if (target is null || proxies!.IsBypassed(target) || proxies.GetProxy(target) is not { } proxy)
        {
            return await TcpConnector.ConnectAsync(endPoint, null, cancellation).ConfigureAwait(false);
        }

        string host = target.HostNameType == UriHostNameType.IPv6 ? target.Host : target.IdnHost;
        string destination = $"{host}:{target.Port}";
        Socket? socket = null;
        try
        {
            var address = new DnsEndPoint(proxy.IdnHost, proxy.Port < 0 ? 1080 : proxy.Port);
            socket = await TcpConnector.ConnectAsync(address, null, cancellation).ConfigureAwait(false);
            await OpenAsync(socket, destination, proxies.Credentials?.GetCredential(proxy, "Basic"), cancellation)
                .ConfigureAwait(false);
            return socket;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            // The cause is not attached, because it would be reported as a failure of the endpoint.
            socket?.Dispose();
            string cause = e is OperationCanceledException ? "i/o timeout" : e.Message;
            throw new IOException($"the proxy {proxy.Authority} did not connect to {destination}: {cause}");
        }
    }

    private static async Task OpenAsync(
        Socket socket, string destination, NetworkCredential? user, CancellationToken cancellation)
    {
        string login = user is null ? "" : "Proxy-Authorization: Basic "
            + Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user.UserName}:{user.Password}")) + "\r\n";
        string request = $"CONNECT {destination} HTTP/1.1\r\nHost: {destination}\r\n{login}\r\n";
        using var stream = new NetworkStream(socket, ownsSocket: false);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(request), cancellation).ConfigureAwait(false);

        // The server's first frame may follow immediately, so nothing may be read after the empty line.
        var head = new List<byte>();
        byte[] next = new byte[1];
        while (head is not ([.., (byte)'\n', (byte)'\n'] or [.., (byte)'\n', (byte)'\r', (byte)'\n']))
        {
            if (head.Count == MaxResponseLength
                || await stream.ReadAsync(next, cancellation).ConfigureAwait(false) == 0)
            {
                throw new IOException("it sent no HTTP response");
            }

            head.Add(next[0]);
        }

        string status = Encoding.ASCII.GetString([.. head.TakeWhile(static b => b is >= 0x20 and < 0x7f).Take(200)]);
        if (status.Split(' ') is not [['H', 'T', 'T', 'P', '/', ..], ['2', _, _], ..])
        {
            throw new IOException($"it responded with {status}");
        }
    }
}
