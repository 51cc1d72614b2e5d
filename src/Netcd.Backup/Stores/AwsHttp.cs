using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Connections;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Stores;

/// <summary>The HTTP and XML handling that the requests to S3 and to the sources of credentials share.</summary>
internal static class AwsHttp
{
    /// <summary>A client that never uses a proxy, for an agent on this machine.</summary>
    public static HttpClient Direct { get; } = Create(null, null);

    /// <summary>Creates a client with the proxy and the CA bundle of the settings.</summary>
    /// <exception cref="IOException">One of those settings is invalid.</exception>
    public static HttpClient Create(AwsSettings settings) => Create(
        new EnvironmentProxy(settings.Variable),
        settings.Get("AWS_CA_BUNDLE", "ca_bundle") is { } path ? ReadBundle(settings, path) : null);

    /// <summary>Parses the URL that results from a setting.</summary>
    /// <exception cref="IOException">It is not an HTTP or HTTPS URL.</exception>
    public static Uri Url(string address, string setting) =>
        Uri.TryCreate(address, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https"
            ? url
            : throw new IOException(
                $"{address} is not a URL: set {setting} to https://HOST:PORT, or AWS_REGION to the bucket's region");

    /// <summary>Sends a request once and buffers the response.</summary>
    /// <exception cref="TransientRequestException">There was no response.</exception>
    public static HttpResponseMessage Send(HttpClient http, HttpRequestMessage request, string context)
    {
        try
        {
            return HttpTransfer.Send(http, request);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or IOException)
        {
            string remedy = e is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
                ? " (if the server has a private CA, name its certificate in AWS_CA_BUNDLE)"
                : "";
            throw new TransientRequestException(
                $"{context}: no response from {request.RequestUri!.Authority}: {e.GetBaseException().Message}{remedy}",
                e);
        }
    }

    /// <summary>Returns the body of a response, which stays readable for the next caller.</summary>
    public static string TextOf(HttpResponseMessage response)
    {
        using var text = new MemoryStream();
        response.Content.CopyTo(text, null, default);
        return Encoding.UTF8.GetString(text.GetBuffer(), 0, (int)text.Length);
    }

    /// <summary>Returns the text of each element of a name. The elements must have no attributes or children.</summary>
    public static IEnumerable<string> Elements(string xml, string name) =>
        xml.Split($"<{name}>").Skip(1).Select(static rest => WebUtility.HtmlDecode(rest.Split('<', 2)[0]));

    /// <summary>Removes the control characters from a message that contains text from a server.</summary>
    public static string OneLine(string message) => string.Concat(message.Where(static c => !char.IsControl(c)));

    private static HttpClient Create(IWebProxy? proxy, X509ChainPolicy? trust)
    {
        HomeDirectory.EnsureDefined();
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            ConnectCallback = TcpConnector.ConnectHttpAsync,
            ConnectTimeout = TimeSpan.FromSeconds(5),
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            UseProxy = proxy is not null,
            Proxy = proxy,
        };
        handler.SslOptions.CertificateChainPolicy = trust;
        handler.SslOptions.RemoteCertificateValidationCallback = CertificateTrust.AcceptServer;
        return new(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }

    private static X509ChainPolicy ReadBundle(AwsSettings settings, string path)
    {
        X509ChainPolicy trust = new TrustedCertificates("", NullLog.Instance).PolicyForServers();
        trust.TrustMode = X509ChainTrustMode.CustomRootTrust;
        try
        {
            trust.CustomTrustStore.ImportFromPem(settings.ReadFile("AWS_CA_BUNDLE", path));
        }
        catch (CryptographicException e)
        {
            throw new IOException($"{path}, which AWS_CA_BUNDLE names, has a malformed certificate", e);
        }

        return trust.CustomTrustStore.Count > 0
            ? trust
            : throw new IOException($"{path}, which AWS_CA_BUNDLE names, has no certificate in PEM format");
    }
}
