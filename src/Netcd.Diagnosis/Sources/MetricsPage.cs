using System.Buffers.Text;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Client;
using Netcd.Rpc.Connections;

namespace Netcd.Diagnosis.Sources;

/// <summary>The metrics page of a server, and what its delivery told.</summary>
/// <param name="text">The page in UTF-8.</param>
internal sealed class MetricsPage(ReadOnlyMemory<byte> text)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>The server's clock minus this machine's, to a second; null: not known.</summary>
    public TimeSpan? ClockDifference { get; init; }

    /// <summary>When the certificate ends that the server showed; null: no TLS.</summary>
    public DateTimeOffset? CertificateEnds { get; init; }

    /// <summary>Reads the page.</summary>
    /// <param name="endpoint">The server, as clients name it.</param>
    /// <param name="tls">TLS settings of clients.</param>
    /// <param name="cancellation">Gives it up.</param>
    /// <exception cref="HttpRequestException">The server does not give it.</exception>
    /// <exception cref="OperationCanceledException">It takes too long, or the caller gave it up.</exception>
    public static Task<MetricsPage> ReadAsync(
        string endpoint, EtcdTlsOptions? tls, CancellationToken cancellation = default) =>
        FetchAsync(endpoint, new EtcdClientOptions { Tls = tls }, cancellation);

    /// <summary>Reads the page with the TLS settings and the proxy of a client.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public static async Task<MetricsPage> FetchAsync(
        string endpoint, EtcdClientOptions client, CancellationToken cancellation)
    {
        EtcdTlsOptions? tls = client.Tls;
        string address = endpoint.Contains("://", StringComparison.Ordinal) ? endpoint : (tls is null ? "http://" : "https://") + endpoint;
        if (!Uri.TryCreate(address, UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https"))
        {
            throw new HttpRequestException($"no metrics page at {endpoint}");
        }

        DateTimeOffset? ends = null;
        using var handler = new SocketsHttpHandler { Proxy = client.Proxy, ConnectTimeout = Patience };
        handler.UseProxy = client.Proxy is not null;
        handler.ConnectCallback = TcpConnector.ConnectHttpAsync;
        if (url.Scheme == "https")
        {
            handler.SslOptions = (tls ?? new EtcdTlsOptions()).ToHttp(url.Host);
            RemoteCertificateValidationCallback? judge = handler.SslOptions.RemoteCertificateValidationCallback;
            handler.SslOptions.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
            {
                ends = (certificate as X509Certificate2)?.NotAfter;
                return judge?.Invoke(sender, certificate, chain, errors) ?? errors == SslPolicyErrors.None;
            };
        }

        using var http = new HttpClient(handler) { Timeout = Patience };
        using HttpResponseMessage response = await http.GetAsync(new Uri(url, "/metrics"), cancellation);
        response.EnsureSuccessStatusCode();
        return new MetricsPage(await response.Content.ReadAsByteArrayAsync(cancellation))
        {
            // The header has no fractions: on average the clock was half a second further.
            ClockDifference = response.Headers.Date + TimeSpan.FromSeconds(0.5) - DateTimeOffset.UtcNow,
            CertificateEnds = ends,
        };
    }

    /// <summary>Sum of all values of a metric; null: the page has none.</summary>
    /// <param name="metric">Its name.</param>
    /// <param name="counts">Whether a value with these labels counts; null: all do.</param>
    public double? Sum(string metric, Func<string, bool>? counts = null)
    {
        double? sum = null;
        foreach ((string labels, double value) in Values(metric))
        {
            if (counts is null || counts(labels))
            {
                sum = (sum ?? 0) + value;
            }
        }

        return sum;
    }

    /// <summary>All values of a metric with their labels, as the page has them.</summary>
    public IReadOnlyList<(string Labels, double Value)> Values(string metric)
    {
        // The values of a metric stand together, behind lines that begin with a number sign.
        var found = new List<(string, double)>();
        byte[] name = Encoding.UTF8.GetBytes("\n" + metric);
        ReadOnlySpan<byte> rest = text.Span;
        while (rest.IndexOf(name) is >= 0 and var start)
        {
            rest = rest[(start + 1)..];
            int end = rest.IndexOf((byte)'\n') is >= 0 and var newline ? newline : rest.Length;
            ReadOnlySpan<byte> labels = rest[(name.Length - 1)..end];
            if (labels is [(byte)'{' or (byte)' ', ..] && labels.LastIndexOf((byte)' ') is var space && TryNumber(labels[(space + 1)..], out double value))
            {
                found.Add((Encoding.UTF8.GetString(labels[..space]), value));
            }

            rest = rest[end..];
            if (found.Count > 0 && !rest.StartsWith(name))
            {
                break;
            }
        }

        return found;
    }

    /// <summary>Returns one label of each series of a metric whose value is positive.</summary>
    internal IEnumerable<string> LabelsOf(string metric, string label) =>
        Values(metric).Where(static series => series.Value > 0).Select(series => LabelOf(series.Labels, label));

    /// <summary>Returns the value of a label, or an empty string if the series lacks it.</summary>
    internal static string LabelOf(string labels, string name) =>
        labels.Split([$"{{{name}=\"", $",{name}=\""], 2, StringSplitOptions.None) is [_, var rest]
            ? rest.Split('"')[0]
            : "";

    private static bool TryNumber(ReadOnlySpan<byte> text, out double value) => Utf8Parser.TryParse(text, out value, out int used) && used == text.Length;
}
