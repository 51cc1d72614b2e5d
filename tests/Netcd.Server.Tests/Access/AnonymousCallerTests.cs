using System.Text.RegularExpressions;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Etcd.Proxies.Grpc;
using Netcd.Rpc.Server;
using Netcd.Server.Gateway;
using Netcd.Server.Hosting;
using Netcd.Server.Tests.Support;
using Netcd.Server.Tests.Tls;
using Netcd.TestSupport;
using static Netcd.Server.Tests.Access.AccessSetup;

namespace Netcd.Server.Tests.Access;

/// <summary>Visits every route and RPC on every kind of port as an anonymous caller.</summary>
public sealed class AnonymousCallerTests
{
    private const string Users = "v3 users";
    private const string AllUsers = "v3 and v2 users";
    private const string Certificates = "certificates";
    private const string Query = "?key=aw&prefix=aw&id=3c&q=k&revision=2&ifRevision=2";
    private const string Body = """{"key":"aw==","value":"aw==","ifRevision":0}""";

    /// <summary>
    /// What may respond, and why. The pattern must match all of <c>PORT METHOD PATH</c>. A rule with a protection
    /// applies only under that one.
    /// </summary>
    private static readonly (string Pattern, string? Protection, string Reason)[] Open =
    [
        (@"\S+ \w+ /(metrics|health|(livez|readyz)(/\w+)?|version)", null, "Probes and scrapers have no user."),
        (@"\S+ RPC /grpc.health.v1.Health/\w+", null, "Probes have no user."),
        (@"\S+ \w+ (/etcdserverpb.Auth/Auth(enticate|Status)|/v3(beta)?/auth/(authenticate|status))", null,
            "A client must find out that it has to log in, and do so."),
        (@"\S+ GET /debug/vars", null, "As in etcd. It has no keys, and secrets in the command line are masked."),
        (@"\S+ \w+ (/debug/pprof/\w*|/config/local/log|/debug/metrics)", null, "Only debugging flags enable them."),
        (@"\S+ GET (/console/?k?|(/etcd)?/mod/dashboard/k?)", null, "These are static pages."),
        (@"\S+ \w+ /console/api/(session|overview|series)", null, "They sign in, and say whether the cluster is up."),
        (@"\S+ POST /console/api/decode", null, "It formats a value that the caller has sent."),
        (@"\S+ GET (/v[12])?/(members/\w*|machines|peers|leader|stats/?\w*|auth/enable)", null,
            "Old clients find the members before they log in. These have no keys."),
        (@"\S+ \w+ (/v[12]/(keys|get|list|watch|testAndSet|auth)|/mod/v2|/new|/v2/speedTest|/test/speed)\S*", Users,
            "The legacy APIs have separate keys and users."),
        (@"peer \w+ /(raft(/stream/k?|/snapshot\S*|/probing)?|members(/hashkv|/operator|/(promote|rejoin)/k?)?"
            + @"|leases(/internal)?|downgrade/enabled)", null,
            "This is the protocol between members, which only peer certificates protect."),
        (@"peer GET /v2/admin/\S*", null, "Standbys read the members and the size of the cluster."),
        (@"peer \w+ /v2/admin/\S*", Certificates, "As in etcd 0.4, only peer certificates or v3 users protect them."),
        (@"peer RPC /etcdserverpb.Maintenance/Status", Certificates, "The consoles of other members ask for it."),
    ];

    /// <summary>The handlers below these routes tell paths apart without a table.</summary>
    private static readonly Dictionary<string, string[]> Subpaths = new()
    {
        ["/v2/keys"] = ["", "/k"],
        ["/v2/auth/"] = ["enable", "users", "users/root", "roles", "roles/guest"],
        ["/v2/members/"] = ["", "1234"],
        ["/v2/admin/"] = ["config", "machines", "machines/k"],
        ["/v3/"] = [],
        ["/v3beta/"] = [],
    };

    [Theory]
    [InlineData("3.5", Users)]
    [InlineData("3.5", AllUsers)]
    [InlineData("3.5", Certificates)]
    [InlineData("3.7", Users)]
    [InlineData("3.7", Certificates)]
    public async Task Only_the_listed_routes_and_methods_respond(string version, string protection)
    {
        using var authority = new TestAuthority();
        await using RunningServer server = await RunningServer.StartAsync(
            EtcdRelease.Parse(version)!, options => Configure(options, version, protection, authority));
        await (protection == AllUsers ? server.EnableV2AuthAsync() : Task.CompletedTask);
        await using GrpcProxy? proxy = protection == Users ? await server.StartProxyAsync() : null;
        var tables = new ServerTables(server);
        (string Name, string Url, bool SpeaksHttp)[] ports =
        [
            .. tables.Listeners.Where(static port => port.BoundEndPoint is not null).Select(Describe),
            .. proxy is null ? [] : new[] { ("proxy", $"http://{proxy.Address}", true) },
        ];
        Regex[] open = [.. Open.Where(rule => (rule.Protection ?? protection) == protection)
            .Select(static rule => new Regex($"^({rule.Pattern})$"))];
        using var caller = new AnonymousCaller(authority);
        List<string> responses = [];

        foreach ((string name, string url, bool speaksHttp) in ports)
        {
            bool isAdmitted = await caller.IsAdmittedAsync(url, speaksHttp);
            Assert.Equal(url.StartsWith("http:", StringComparison.Ordinal), isAdmitted);
            foreach ((string method, string path, IMessage? request) in isAdmitted ? VisitsOf(tables) : [])
            {
                string visit = $"{name} {method} {path}";
                string? response = open.Any(rule => rule.IsMatch(visit)) ? null
                    : method == "RPC" ? await caller.CallAsync(url + path, request!)
                    : speaksHttp ? await caller.SendAsync(method, Target(url, path), request?.ToString() ?? Body)
                    : null;
                responses.AddRange(response is null ? [] : [$"{visit}: {response.ReplaceLineEndings(" ")}"]);
            }
        }

        Assert.True(responses.Count == 0, string.Join('\n', responses));
        Assert.Superset(new HashSet<string> { "peer", "metrics" }, ports.Select(p => p.Name).ToHashSet());
        Assert.Superset(
            new HashSet<string> { "/etcdserverpb.KV/Range", "/v3/kv/range", "/console/api/key", "/raft" },
            VisitsOf(tables).Select(static visit => visit.Path).ToHashSet());
    }

    /// <summary>Opens every kind of port. 3.5 has the legacy APIs, and 3.7 a separate HTTP port.</summary>
    private static EtcdOptions Configure(EtcdOptions options, string version, string protection, TestAuthority ca)
    {
        options = protection == Certificates ? options.WithCertificates(ca) : options.WithRoot();
        options = options with
        {
            Urls = options.Urls with
            {
                ListenMetrics = AnyPort("http"),

                // Without a port of its own, the console is at the client port.
                ListenConsole = protection == AllUsers ? [] : AnyPort("http"),
            },
            Monitoring = options.Monitoring with { EnablePprof = true },
        };
        return version == "3.5"
            ? options with
            {
                V2 = options.WithV2().V2 with { ServesDiscovery = true },
                Classic = options.Classic with { IsUsed = true, IsTraced = true },
            }
            : options with
            {
                Urls = options.Urls with { ListenClientHttp = options.Urls.ListenClient },
            };
    }

    private static (string, string, bool) Describe(RpcListener port) =>
        (port.Name, $"{(port.Tls is null ? "http" : "https")}://{port.BoundEndPoint}", port.Plain is not null);

    private static string Target(string url, string path) =>
        url + path + (path.StartsWith("/console/api/", StringComparison.Ordinal) ? Query : "");

    /// <summary>The methods without a JSON route check their caller first, so they get an empty request.</summary>
    private static IMessage RequestOf(string method) =>
        GatewayRoutes.All.Values.FirstOrDefault(route => route.Method == method.Replace("RangeStream", "Range"))
            is { } known
            ? AnonymousCaller.Sample(known.Request)
            : new Protocol.Rpc.StatusRequest();

    private static IEnumerable<(string Method, string Path, IMessage? Request)> VisitsOf(ServerTables tables)
    {
        string console = File.ReadAllText(Path.Join(ReferencePage.Root, "src/Netcd.WebConsole/ConsoleSite.cs"));
        IEnumerable<string> paths = tables.Routes
            .SelectMany(static route => (Subpaths.GetValueOrDefault(route) ?? (route[^1] == '/' ? ["", "k"] : [""]))
                .Select(rest => route + rest))
            .Concat(Regex.Matches(console, @"\(""[A-Z]+""[^,]*, ""(\w+)""\)")
                .Select(static m => "/console/api/" + m.Groups[1]))
            .Distinct();
        return
        [
            .. tables.Methods.Select(static method => ("RPC", method.Path, RequestOf(method.Path))),
            .. from route in GatewayRoutes.All
               from path in new[] { route.Key, route.Key.Replace("/v3/", "/v3beta/", StringComparison.Ordinal) }
               select ("POST", path, AnonymousCaller.Sample(route.Value.Request)),
            .. from path in paths
               from method in (string[])["GET", "POST", "PUT", "DELETE"]
               select (method, path, (IMessage?)null),
        ];
    }
}
