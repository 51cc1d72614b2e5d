using System.Diagnostics;
using Netcd.Etcdctl.Session;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Connections;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

/// <summary>Commands reach their members through proxies, wait for late ones, and say when they cannot.</summary>
[Collection(nameof(SharedServer))]
public sealed class ConnectionTests(SharedServer server)
{
    [LinuxFact]
    public async Task Calls_go_through_the_proxy()
    {
        using var proxy = new Relay(server.Process.Endpoint) { ProxyStatus = "200 OK" };
        proxy.Start();
        var run = new ToolRun { Environment = { ["HTTPS_PROXY"] = "", ["https_proxy"] = $"u:p%40@{proxy.Endpoint}" } };

        await run.RunAsync("etcdctl", "--endpoints=etcd.invalid:2379", "--command-timeout=30s", "put", "p", "v");

        Assert.Equal("OK\n", run.Output);
        Assert.StartsWith("CONNECT etcd.invalid:2379 HTTP/1.1\n", proxy.Request);
        Assert.Contains("Proxy-Authorization: Basic dTpwQA==\n", proxy.Request);
    }

    [LinuxFact]
    public async Task A_refusal_of_the_proxy_is_reported()
    {
        using var proxy = new Relay(server.Process.Endpoint) { ProxyStatus = "407 Log in" };
        proxy.Start();
        var run = new ToolRun { Environment = { ["HTTPS_PROXY"] = proxy.Endpoint }, StopAt = "retrying." };

        await run.RunAsync("etcdctl", "--endpoints=etcd.invalid:2379", "--dial-timeout=30s", "watch", "p");

        Assert.Contains("did not connect to etcd.invalid:2379: it responded with HTTP/1.1 407 Log in", run.Error);
    }

    [Theory]
    [InlineData("HTTPS_PROXY", "proxy:3128", "127.0.0.2:2379")]
    [InlineData("HTTPS_PROXY", "proxy:3128", "localhost:2379")]
    [InlineData("HTTPS_PROXY", "proxy:3128", "[::1]:2379")]
    [InlineData("HTTPS_PROXY", "proxy:3128", "a.direct.invalid:2379")]
    [InlineData("HTTPS_PROXY", "not a URL", "etcd.invalid:2379")]
    [InlineData("HTTP_PROXY", "proxy:3128", "etcd.invalid:2379")]
    [InlineData("ALL_PROXY", "proxy:3128", "etcd.invalid:2379")]
    public void No_proxy_is_used_where_etcd_uses_none(string name, string value, string endpoint)
    {
        Dictionary<string, string> variables = new() { [name] = value, ["no_proxy"] = ".direct.invalid" };
        Assert.Null(EnvironmentProxy.ForEtcd(variables)?.GetProxy(new Uri($"https://{endpoint}")));
    }

    [Theory]
    [InlineData("u:p@ss@proxy:3128", "http")]
    [InlineData("SOCKS5H://u:p@ss@proxy:3128", "socks5")]
    public void A_proxy_is_parsed_as_Go_parses_it(string value, string scheme)
    {
        var proxy = new EnvironmentProxy(name => name == "ALL_PROXY" ? value : null);
        Uri url = proxy.GetProxy(new Uri("https://etcd.invalid"))!;

        Assert.Equal((scheme, "proxy:3128"), (url.Scheme, url.Authority));
        Assert.Equal("p@ss", proxy.GetCredential(url, "Basic")!.Password);
    }

    [LinuxFact]
    public async Task Skipping_verification_needs_no_other_flag()
    {
        await using EtcdProcess secure = await EtcdProcess.StartAsync(
            NetcdServer.Path, new EtcdOptions { Arguments = ["--auto-tls"], HasClientTls = true });
        foreach (string endpoint in (string[])[secure.ClientUrl, server.Process.Endpoint])
        {
            ToolRun run = await new ToolRun().RunAsync(
                "etcdctl", "--endpoints", endpoint, "--insecure-skip-tls-verify", "--command-timeout=30s", "get", "k");
            Assert.True(run.ExitCode == 0, run.ToString());
        }
    }

    [Theory]
    [InlineData("ca.crt", "get k", true)]
    [InlineData(null, "get k", false)]
    [InlineData("ca.crt", "make-mirror https://other.invalid", false)]
    [InlineData("ca.crt", "backup S3://bucket", false)]
    public void System_roots_stay_if_any_server_needs_them(string? ca, string command, bool areUnused) =>
        Assert.Equal(areUnused, SystemRoots.AreUnused(new() { Tls = new() { CaFile = ca } }, command.Split(' ')));

    [LinuxFact]
    public async Task A_format_that_cannot_stream_says_so()
    {
        ToolRun run = await new ToolRun().RunAsync(["etcdctl", .. server.Flags, "get", "k", "--stream", "-w=json"]);

        Assert.Equal(0, run.ExitCode);
        Assert.Contains("--stream only applies to", run.Error);
    }

    [LinuxFact]
    public async Task A_snapshot_waits_for_its_member_and_goes_to_standard_output()
    {
        using var late = new Relay(server.Process.Endpoint);
        var run = new ToolRun();
        Task saved =
            run.RunAsync("etcdctl", "--endpoints", late.Endpoint, "--dial-timeout=30s", "snapshot", "save", "-");
        await Soon.TrueAsync(() => run.Error.Contains("Waiting up to 30s"));
        late.Start();
        await saved;

        Assert.Equal(0, run.ExitCode);
        await AssertRestoresAsync(run.Bytes);
    }

    [LinuxFact]
    public async Task A_snapshot_goes_through_a_named_pipe()
    {
        using var directory = new TempFolder();
        using Process create = Process.Start("mkfifo", [directory["pipe"]]);
        await create.WaitForExitAsync();
        Task<byte[]> received = Task.Run(() => File.ReadAllBytes(directory["pipe"]));

        await new ToolRun().RunAsync(["etcdctl", .. server.Flags, "snapshot", "save", directory["pipe"]]);

        await AssertRestoresAsync(await Soon.Async(received));
        Assert.Equal(0, new FileInfo(directory["pipe"]).Length);
    }

    [LinuxFact]
    public async Task A_watch_reports_an_outage_and_its_end()
    {
        using var late = new Relay(server.Process.Endpoint);
        var run = new ToolRun { StopAt = "is available again" };
        Task watch = run.RunAsync("etcdctl", "--endpoints", late.Endpoint, "watch", "outage");
        await Soon.TrueAsync(() => run.Error.Contains("is unavailable (connection refused)"));
        late.Start();
        await watch;

        Assert.Equal((null, ""), (run.ExitCode, run.Output));
    }

    [Fact]
    public void A_shared_URL_beside_unique_ones_is_no_problem()
    {
        ClusterEndpoints endpoints = ClusterEndpoints.Of(
            [new Member { ClientURLs = { "a", "all" } }, new Member { ClientURLs = { "b", "all" } }]);

        Assert.Equal(["a", "all", "b", "all"], endpoints.Urls);
        Assert.Equal(0, endpoints.Conclude(hasSucceeded: true));
    }

    [ExtendedFact]
    public async Task Cluster_commands_fail_if_members_share_their_only_URL()
    {
        await using EtcdProcess first = await EtcdProcess.StartAsync(NetcdServer.Path);
        string[] ctl = ["etcdctl", "--endpoints", first.Endpoint, "--command-timeout=20s"];
        int[] ports = FreePorts.Take(2);
        string peerUrl = $"http://127.0.0.1:{ports[1]}";
        await new ToolRun().RunAsync([.. ctl, "member", "add", "n1", "--learner", "--peer-urls", peerUrl]);
        await using EtcdProcess second = await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions
        {
            Name = "n1",
            Ports = (ports[0], ports[1]),
            InitialCluster = $"n0={first.PeerUrl},n1={peerUrl}",
            IsJoining = true,
            Arguments = [$"--advertise-client-urls={first.ClientUrl}"],
        });

        foreach (string command in (string[])["endpoint health", "endpoint status", "endpoint hashkv", "defrag"])
        {
            ToolRun run = await new ToolRun().RunAsync([.. ctl, .. command.Split(' '), "--cluster"]);
            Assert.Equal((1, 1), (run.ExitCode, run.Output.Count('\n')));
            Assert.Contains("advertise the same client URL", run.Error);
        }
    }

    private static async Task AssertRestoresAsync(byte[] snapshot)
    {
        using var directory = new TempFolder();
        File.WriteAllBytes(directory["snapshot"], snapshot);
        ToolRun restore = await new ToolRun().RunAsync(
            "etcdutl", "snapshot", "restore", directory["snapshot"], "--data-dir", directory["data"]);
        Assert.True(restore.ExitCode == 0, restore.Error);
    }
}
