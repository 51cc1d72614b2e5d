using Netcd.Core.Replication.Peers;
using Netcd.Server.Hosting;
using Netcd.Server.Http;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Pages;

/// <summary>Host names and origins on the client port.</summary>
public sealed class AccessControlTests
{
    private readonly RecordingLog _log = new();

    [Theory]
    [InlineData("*", "evil.example:2379", 200)]
    [InlineData("good.example", "good.example:2379", 200)]
    [InlineData("good.example", "good.example", 200)]
    [InlineData("good.example", "evil.example", 421)]
    public async Task Host_names_that_are_not_listed_are_refused(string listed, string host, int status)
    {
        await using PageServer server = await StartAsync(new HttpOptions { HostWhitelist = [listed] });
        using HttpResponseMessage answer = await server.SendAsync("/version", host: host);

        Assert.Equal(status, (int)answer.StatusCode);
        if (status == 421)
        {
            Assert.Contains("--host-whitelist \"evil.example\"", await answer.Content.ReadAsStringAsync());
            Assert.Contains(_log.Lines, l => l.Message == "rejecting HTTP request to prevent DNS rebinding attacks");
        }
    }

    [Theory]
    [InlineData("*", "http://a.example", "*")]
    [InlineData("http://a.example", "http://a.example", "http://a.example")]
    [InlineData("https://a.example:443", "https://a.example", "https://a.example")]
    [InlineData("https://a.example:443", "http://a.example", null)]
    [InlineData("http://a.example", "http://b.example", null)]
    public async Task Only_origins_that_are_listed_are_served(string listed, string origin, string? allowed)
    {
        await using PageServer server = await StartAsync(new HttpOptions { Cors = [listed] });
        foreach (string method in (string[])["GET", "OPTIONS"])
        {
            using HttpResponseMessage answer = await server.SendAsync("/version", method, "etcd.example", origin);
            Assert.Equal(allowed is null ? 403 : 200, (int)answer.StatusCode);
            Assert.Equal(allowed, answer.Headers.TryGetValues("Access-Control-Allow-Origin", out IEnumerable<string>? values) ? values.Single() : null);
        }
    }

    private Task<PageServer> StartAsync(HttpOptions options) =>
        PageServer.StartAsync(new AccessControl(new EtcdOptions { Http = options }, new PathRouter([new("/version", new VersionEndpoint(static () => new PeerVersions("3.5.33", "3.5.0")))]), _log));
}
