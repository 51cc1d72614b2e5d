using Netcd.Core.Membership;
using Netcd.Server.Tests.Support;

namespace Netcd.Server.Tests.Access;

/// <summary>A page of another website cannot use a server that has no flags.</summary>
public sealed class BrowserTests
{
    private const string Key = """{"key":"aw=="}""";
    private const string Deno = "User-Agent: Deno/2.8.0";
    private const string Handshake = "Sec-WebSocket-Key: c2l4dGVlbiBsZXR0ZXJzIQ==";
    private const string Language = "Accept-Language: en-US,en;q=0.9";

    [Fact]
    public async Task Foreign_origins_and_host_names_are_refused_with_their_remedy()
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.V35, AccessSetup.WithV2);
        const string Renamed = "Host: other.example:2379";

        await RefusedAsync(403, "--cors", "POST", "/v3/kv/put", "Origin: https://other.example");
        await RefusedAsync(403, "--cors", "POST", "/v3/kv/put", "Origin: null");
        await RefusedAsync(403, "--cors", "POST", "/v3/kv/put", "Origin: http://127.0.0.1:1");
        await RefusedAsync(403, "--cors", "POST", "/v2/keys/k", "Origin: https://other.example");
        await RefusedAsync(421, "--host-whitelist", "POST", "/v3/kv/put", Renamed, "Origin: http://other.example:2379");
        await RefusedAsync(421, "--host-whitelist", "GET", "/console/api/keys", Renamed);

        // A browser sends no origin with a GET to what it takes for the page's own server.
        await RefusedAsync(421, "--host-whitelist", "GET", "/v2/keys", Renamed, Language);
        await RefusedAsync(421, "--host-whitelist", "GET", "/v2/keys", Renamed, "Accept-Language: *");
        await RefusedAsync(421, "--host-whitelist", "GET", "/v2/keys", Renamed, "Accept-Language: ");
        await RefusedAsync(421, "--host-whitelist", "GET", "/v2/keys", Renamed, "User-Agent: AppleWebKit/537.36");
        await RefusedAsync(
            421, "--host-whitelist", "GET", "/v2/keys", Renamed, "Accept-Language: *", Deno, "Connection: keep-alive");
        await RefusedAsync(
            421, "--host-whitelist", "GET", "/v3/watch", Renamed, "Origin: http://other.example:2379", Handshake,
            "User-Agent: Mozilla/5.0 Gecko/20100101 Firefox/140.0");
        await RefusedAsync(403, "--cors", "GET", "/v3/watch", "Origin: http://other.example", Handshake);
        await RefusedAsync(403, "client URL", "GET", server.PeerUrl() + "/members", Renamed, Language);
        await RefusedAsync(403, "client URL", "POST", server.PeerUrl() + "/leases", "Origin: https://other.example");
        Assert.Equal(1, server.Member.Header.Revision);

        async Task RefusedAsync(int status, string remedy, string method, string url, params string[] headers)
        {
            (int actual, string body) = await server.SendAsync(method, url, Key, headers);
            Assert.Equal((status, true), (actual, body.Contains(remedy)));
        }
    }

    [Fact]
    public async Task Programs_and_the_servers_own_pages_are_served_without_CORS_headers()
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Newest, static options =>
            options with
            {
                Urls = options.Urls with { AdvertiseClient = [new("http", "a.example:1", "", "http://a.example:1")] },
            });
        string[][] callers =
        [
            ["Host: etcd.internal:2379", "User-Agent: Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4.0"],
            ["Host: etcd.internal:2379", "Accept-Language: *", "Sec-Fetch-Mode: cors"],
            ["Host: etcd.internal:2379", "Accept-Language: *", Deno],
            ["Host: etcd.internal:2379", "Origin: http://etcd.internal:2379", Handshake],
            .. ((string[])["localhost:8080", "10.0.0.1:2379", "[::1]:2379", "A.example", Environment.MachineName])
                .Select(static host => new[] { "Host: " + host, "Origin: http://" + host, Language }),
        ];

        foreach (string[] headers in callers)
        {
            using HttpRequestMessage request = AccessSetup.Request("POST", "/v3/kv/put", Key, headers);
            using HttpResponseMessage response = await server.Http.SendAsync(request);
            Assert.True(response.IsSuccessStatusCode, headers[0]);
            Assert.False(response.Headers.Contains("Access-Control-Allow-Origin"));
        }
    }
}
