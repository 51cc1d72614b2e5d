using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Client;
using Netcd.Stress.Servers;
using static Netcd.Stress.Workload.Activity;

namespace Netcd.Stress.Workload;

/// <summary>Uses the HTTP APIs of the single member, and its proxies.</summary>
internal sealed class HttpActivities(Deployment deployment)
{
    private static readonly HttpClient Http =
        new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false })
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };

    private static readonly string Basic =
        "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes("root:" + Cluster.Password));

    private readonly string _url = deployment.Single.Members[0].ClientUrl;
    private readonly EtcdClient _proxied = deployment.Single.NewClient(deployment.GrpcProxy.ClientUrl);

    public Func<CancellationToken, Task>[] All =>
    [
        GatewayAsync, MonitorAsync, ConsoleAsync, V1Async, V2Async, V2LockAsync, V2UsersAsync, V2ProxyAsync,
        GrpcProxyAsync,
    ];

    private static async Task<string> SendAsync(
        string method, string url, string? body, string? authorization, CancellationToken cancellation)
    {
        using HttpResponseMessage response = await OpenAsync(method, url, body, authorization, cancellation);
        return await response.Content.ReadAsStringAsync(cancellation);
    }

    private static async Task<HttpResponseMessage> OpenAsync(
        string method, string url, string? body, string? authorization, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), url);
        string type = body is ['{', ..] ? "application/json" : "application/x-www-form-urlencoded";
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, type);
        request.Headers.Add("X-Netcd-Console", "1");
        request.Headers.TryAddWithoutValidation("Authorization", authorization is null ? [] : [authorization]);
        var response = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        if (response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            string text = await response.Content.ReadAsStringAsync(cancellation);
            throw new HttpRequestException($"{method} {url}: {response.StatusCode} {text}", null, response.StatusCode);
        }
    }

    private static async Task WriteAndWaitAsync(string url, CancellationToken cancellation)
    {
        (string key, string value) = (url + NewName("/v2/keys/"), Guid.NewGuid().ToString());
        string first = await SendAsync("PUT", key, "value=first&ttl=60", Basic, cancellation);
        long next = (long)JsonNode.Parse(first)!["node"]!["modifiedIndex"]! + 1;
        Task<string> waiting = SendAsync("GET", $"{key}?wait=true&waitIndex={next}", null, Basic, cancellation);
        await SendAsync("PUT", key, $"value={value}&ttl=60", Basic, cancellation);
        string change = await waiting;

        // A member that stops ends its watches with an empty body.
        Check(change.Length == 0 || change.Contains(value, StringComparison.Ordinal), "a v2 watch got a wrong change");
    }

    private async Task GatewayAsync(CancellationToken cancellation)
    {
        string login = $$"""{"name": "root", "password": "{{Cluster.Password}}"}""";
        string token = (string)(await PostAsync("auth/authenticate", login, null))["token"]!;
        string key = $"\"key\": \"{Convert.ToBase64String(Encoding.UTF8.GetBytes(NewName("/json/")))}\"";
        using HttpResponseMessage watch =
            await OpenAsync("POST", _url + "/v3/watch", $"{{\"create_request\": {{{key}}}}}", token, cancellation);
        using var events = new StreamReader(await watch.Content.ReadAsStreamAsync(cancellation));
        await events.ReadLineAsync(cancellation);
        string value = Convert.ToBase64String(Encoding.UTF8.GetBytes(Guid.NewGuid().ToString().PadRight(30_000)));
        await PostAsync("kv/put", $"{{{key}, \"value\": \"{value}\"}}", token);
        JsonNode range = await PostAsync("kv/range", $"{{{key}}}", token);
        Check((string?)range["kvs"]?[0]?["value"] == value, "the gateway missed an acknowledged write");
        await events.ReadLineAsync(cancellation);

        // Only the gateway uses the server's own lock service.
        string lease = (string)(await PostAsync("lease/grant", """{"TTL": 60}""", token))["ID"]!;
        string name = Convert.ToBase64String(Guid.NewGuid().ToByteArray());
        JsonNode held = await PostAsync("lock/lock", $$"""{"name": "{{name}}", "lease": "{{lease}}"}""", token);
        await PostAsync("lock/unlock", $$"""{"key": "{{held["key"]}}"}""", token);

        async Task<JsonNode> PostAsync(string path, string body, string? authorization) =>
            JsonNode.Parse(await SendAsync("POST", $"{_url}/v3/{path}", body, authorization, cancellation))!;
    }

    private Task MonitorAsync(CancellationToken cancellation) => GetAllAsync(
        ["/metrics", "/health", "/readyz", "/livez", "/version", "/debug/metrics", "/v2/stats/self", "/v2/stats/store"],
        cancellation);

    private async Task ConsoleAsync(CancellationToken cancellation)
    {
        string login = $$"""{"name": "root", "password": "{{Cluster.Password}}"}""";
        await SendAsync("POST", _url + "/console/api/session", login, null, cancellation);
        await GetAllAsync(["/console/api/overview", "/console/api/keys", "/console/api/live"], cancellation);
    }

    private async Task V1Async(CancellationToken cancellation)
    {
        string name = NewName("old");
        string written = await SendAsync("POST", $"{_url}/v1/keys/{name}", "value=1", Basic, cancellation);
        long index = (long)JsonNode.Parse(written)!["index"]!;
        await SendAsync("POST", $"{_url}/v1/watch/{name}", $"index={index}", Basic, cancellation);
    }

    private Task V2Async(CancellationToken cancellation) => WriteAndWaitAsync(_url, cancellation);

    private Task V2LockAsync(CancellationToken cancellation)
    {
        string url = $"{_url}/mod/v2/lock/{Guid.NewGuid()}";
        return Task.WhenAll(Enumerable.Range(0, 2).Select(async _ =>
        {
            string index = await SendAsync("POST", url + "?ttl=10", "", Basic, cancellation);
            await SendAsync("DELETE", $"{url}?index={index.Trim()}", null, Basic, cancellation);
        }));
    }

    private async Task V2UsersAsync(CancellationToken cancellation)
    {
        string root = $$"""{"user": "root", "password": "{{Cluster.Password}}"}""";
        await SendAsync("PUT", _url + "/v2/auth/users/root", root, Basic, cancellation);
        try
        {
            await SendAsync("PUT", _url + "/v2/auth/enable", null, Basic, cancellation);
        }
        catch (HttpRequestException e) when (e.StatusCode == HttpStatusCode.Conflict)
        {
            // It was enabled before.
        }

        await SendAsync("GET", _url + "/v2/auth/users", null, Basic, cancellation);
    }

    private Task V2ProxyAsync(CancellationToken cancellation) =>
        WriteAndWaitAsync(deployment.V2Proxy.ClientUrl, cancellation);

    private Task GrpcProxyAsync(CancellationToken cancellation) => Task.WhenAll(
        KeyActivities.PutAndReadAsync(deployment.Single.Client, _proxied, cancellation),
        KeyActivities.WatchAsync(_proxied, _proxied, cancellation));

    private Task GetAllAsync(string[] paths, CancellationToken cancellation) =>
        Task.WhenAll(paths.Select(path => SendAsync("GET", _url + path, null, null, cancellation)));
}
