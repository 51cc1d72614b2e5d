using System.Net.Security;
using System.Security.Cryptography;
using Netcd.Client;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http;
using Netcd.Server.Http;

namespace Netcd.Etcd.Proxies.Grpc;

/// <summary>/metrics of the proxy: the page of one member, fetched anew for each request.</summary>
internal sealed class ClusterMetricsEndpoint : IHttpHandler
{
    private const string ContentType = "text/plain; version=0.0.4";

    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(10);

    private readonly string _endpoint;
    private readonly EtcdTlsOptions? _files;
    private volatile SslClientAuthenticationOptions? _tls;

    /// <summary>Chooses the member, for good, as etcd does: graphs of two members must not mix.</summary>
    /// <param name="options">How to reach the cluster.</param>
    public ClusterMetricsEndpoint(EtcdClientOptions options)
    {
        _endpoint = options.Endpoints[Random.Shared.Next(options.Endpoints.Count)];
        _files = options.Tls;

        // Without a name: that of each request's host is checked.
        _tls = _files?.ToHttp("");
    }

    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        string scheme = _endpoint.StartsWith("http", StringComparison.Ordinal) ? "" : exchange.IsTls ? "https://" : "http://";
        byte[] page;
        try
        {
            using HttpClient http = NewClient();
            using HttpResponseMessage response = await http.GetAsync(new Uri($"{scheme}{_endpoint}/metrics"), exchange.Aborted);
            page = await response.Content.ReadAsByteArrayAsync(exchange.Aborted);
        }
        catch (Exception e) when (e is HttpRequestException or UriFormatException or NotSupportedException or TaskCanceledException)
        {
            await PlainResponses.Error(exchange, 500, "Internal server error");
            return;
        }

        await exchange.WriteAsync(200, ContentType, page);
    }

    /// <summary>A client for one request, so that renewed certificates count. Files that do not fit together yet change nothing.</summary>
    private HttpClient NewClient()
    {
        var handler = new SocketsHttpHandler { UseProxy = false, ActivityHeadersPropagator = null };
        handler.ConnectCallback = TcpConnector.ConnectHttpAsync;
        handler.SslOptions = SystemTrust.ForClient();
        if (_files is not null)
        {
            try
            {
                _tls = _files.ToHttp("");
            }
            catch (Exception e) when (e is IOException or CryptographicException)
            {
            }

            handler.SslOptions = _tls;
        }

        return new HttpClient(handler) { Timeout = AnswerTime };
    }
}
