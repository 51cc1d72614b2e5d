using System.Net;
using System.Net.Sockets;
using Netcd.Client;
using Netcd.Rpc.Connections;

namespace Netcd.Embedded;

/// <summary>Creates clients that reach members in this process without sockets.</summary>
internal static class InProcessClient
{
    /// <summary>The suffix of these members' host names. It is reserved, so no real host has it.</summary>
    private const string Domain = ".invalid";

    /// <summary>The client URL of a member without a client port. Only clients of this class understand it.</summary>
    public static string UrlOf(string host) => $"http://{host}{Domain}:2379";

    /// <summary>Makes a client.</summary>
    /// <param name="options">The user's settings. Endpoints in them are ignored.</param>
    /// <param name="hosts">The members to talk to.</param>
    /// <param name="dialAsync">Connects to a member by its host.</param>
    public static EtcdClient Create(EtcdClientOptions? options, IEnumerable<string> hosts, Func<string, ValueTask<Stream>> dialAsync)
    {
        options ??= new EtcdClientOptions();
        Func<EndPoint, CancellationToken, ValueTask<Stream>> dialOthers = options.Dial ?? SocketAsync;
        return new EtcdClient(options with
        {
            Endpoints = [.. hosts.Select(UrlOf)],

            // These connections never leave the process.
            Tls = options.Tls is { } tls ? tls with { AllowsHttp = true } : null,
            Dial = (endPoint, cancellation) => endPoint is DnsEndPoint dns && dns.Host.EndsWith(Domain, StringComparison.Ordinal)
                ? dialAsync(dns.Host[..^Domain.Length])
                : dialOthers(endPoint, cancellation),
        });
    }

    /// <summary>
    /// Connects to a member in another process, which the client can learn about from the member list.
    /// </summary>
    private static async ValueTask<Stream> SocketAsync(EndPoint endPoint, CancellationToken cancellation) =>
        new NetworkStream(await TcpConnector.ConnectAsync(endPoint, null, cancellation), ownsSocket: true);
}
