using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Connections;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Stores;

/// <summary>The HTTP handling that the requests to S3 and to the sources of credentials share.</summary>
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

    /// <summary>Returns an exception with another message, which is transient if its cause is.</summary>
    public static IOException Reword(Exception cause, string message) => cause is TransientRequestException
        ? new TransientRequestException(OneLine(message), cause)
        : new IOException(OneLine(message), cause);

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
        return new(new HttpTransfer(handler)) { Timeout = Timeout.InfiniteTimeSpan };
    }

    private static X509ChainPolicy ReadBundle(AwsSettings settings, string path)
    {
        X509ChainPolicy trust = new TrustedCertificates("", NullLog.Instance).PolicyForServers();
        trust.TrustMode = X509ChainTrustMode.CustomRootTrust;
        var file = new PemFile(path, Encoding.UTF8.GetBytes(settings.ReadFile("AWS_CA_BUNDLE", path)));
        if (!file.Parts.Any(static part => part.IsCertificate))
        {
            throw new IOException($"{path}, which AWS_CA_BUNDLE names, has no certificate in PEM format{file.Hint}");
        }

        try
        {
            trust.CustomTrustStore.AddRange(file.Certificates());
            return trust;
        }
        catch (InvalidDataException e)
        {
            throw new IOException($"cannot use AWS_CA_BUNDLE: {e.Message}", e);
        }
    }
}
