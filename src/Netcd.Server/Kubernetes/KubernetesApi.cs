using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Connections;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Kubernetes;

/// <summary>Calls the API server of the pod's own cluster with the pod's service account. For one caller.</summary>
internal sealed class KubernetesApi : IDisposable
{
    private const string Account = "/var/run/secrets/kubernetes.io/serviceaccount/";
    private const int MaxResponseBytes = 4 << 20;

    private HttpClient? _http;

    /// <summary>Whether the last request failed in the network or in the server, so that a retry may succeed.</summary>
    public bool IsUnavailable { get; private set; }

    /// <summary>Reads a StatefulSet. Returns null if it does not exist.</summary>
    /// <exception cref="IOException">The request failed.</exception>
    public async Task<StatefulSetState?> GetStatefulSetAsync(string name, CancellationToken cancellation) =>
        await SendAsync("apis/apps/v1", $"statefulsets/{name}", null, cancellation) is { } set
            ? StatefulSetState.Read(set)
            : null;

    /// <summary>Reads a pod. Returns null if it does not exist.</summary>
    /// <exception cref="IOException">The request failed.</exception>
    public async Task<PodState?> GetPodAsync(string name, CancellationToken cancellation) =>
        await SendAsync("api/v1", $"pods/{name}", null, cancellation) is { } pod ? PodState.Read(pod) : null;

    /// <summary>Evicts exactly this pod, and not a successor that has its name.</summary>
    /// <exception cref="IOException">The request failed, or the disruption budget forbids the eviction.</exception>
    public Task EvictAsync(PodState pod, CancellationToken cancellation)
    {
        string eviction = $$"""
            { "apiVersion": "policy/v1", "kind": "Eviction", "metadata": { "name": "{{pod.Name}}" },
              "deleteOptions": { "preconditions": { "uid": "{{pod.Uid}}" } } }
            """;
        return SendAsync("api/v1", $"pods/{pod.Name}/eviction", eviction, cancellation);
    }

    /// <summary>Sets an entry of a ConfigMap, if that exists.</summary>
    /// <exception cref="IOException">The request failed.</exception>
    public Task SetEntryAsync(string map, string key, string value, CancellationToken cancellation) => SendAsync(
        "api/v1", $"configmaps/{map}", $$"""{ "data": { "{{key}}": "{{value}}" } }""", cancellation, isPatch: true);

    /// <inheritdoc/>
    public void Dispose() => _http?.Dispose();

    private static HttpClient Connect()
    {
        string? host = Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST");
        string? portText = Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_PORT");
        if (host is null || !ushort.TryParse(portText, out ushort port))
        {
            throw new IOException("KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not set");
        }

        X509ChainPolicy trust = new TrustedCertificates(Account + "ca.crt", NullLog.Instance).PolicyForServers();

        // A proxy in the environment is meant for the backup bucket, and cannot reach an address inside the cluster.
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        handler.ConnectCallback = TcpConnector.ConnectHttpAsync;
        handler.SslOptions.CertificateChainPolicy = trust;
        handler.SslOptions.RemoteCertificateValidationCallback = CertificateTrust.AcceptServer;
        return new HttpClient(handler)
        {
            BaseAddress = new UriBuilder("https", host, port).Uri,
            Timeout = TimeSpan.FromSeconds(5),
            MaxResponseContentBufferSize = MaxResponseBytes,
        };
    }

    private async Task<JsonElement?> SendAsync(
        string group, string path, string? body, CancellationToken cancellation, bool isPatch = false)
    {
        try
        {
            IsUnavailable = false;
            _http ??= Connect();
            string scope = (await File.ReadAllTextAsync(Account + "namespace", cancellation)).Trim();
            HttpMethod method = body is null ? HttpMethod.Get : isPatch ? HttpMethod.Patch : HttpMethod.Post;
            string type = isPatch ? "application/merge-patch+json" : "application/json";
            using var request = new HttpRequestMessage(method, $"{group}/namespaces/{scope}/{path}");
            request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, type);

            // The kubelet replaces the token before it expires.
            string token = await File.ReadAllTextAsync(Account + "token", cancellation);
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
            using HttpResponseMessage response = await _http.SendAsync(request, cancellation);
            string text = await response.Content.ReadAsStringAsync(cancellation);
            IsUnavailable =
                response.StatusCode is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError;
            return response.IsSuccessStatusCode ? JsonElement.Parse(text)
                : response.StatusCode == HttpStatusCode.NotFound ? null
                : throw new IOException($"{path}: HTTP {(int)response.StatusCode}: {text.Trim()}");
        }
        catch (Exception e) when (e is HttpRequestException or UnauthorizedAccessException or CryptographicException
            or JsonException or FormatException or InvalidDataException
            || (e is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            IsUnavailable = true;
            _http?.Dispose();
            _http = null;
            throw new IOException($"{path}: {e.GetBaseException().Message}", e);
        }
    }
}
