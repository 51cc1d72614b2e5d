using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Security;
using Netcd.Client;
using Netcd.Interop.Tests.Proxies;
using Netcd.Server.Tests.Tls;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Failover;

/// <summary>
/// Combines each way into the cluster with each fault of one member, with TLS and a user. CI runs one row,
/// and <c>scripts/soak.sh failover</c> runs them all, in a network namespace where packets can be dropped.
/// </summary>
public sealed class MemberFaultTests : IAsyncLifetime
{
    private const string Host = "127.0.0.1";
    private const int Streak = 6;

    private static readonly (WayIn, MemberFault) QuickRow = (WayIn.Client, MemberFault.CutOff);

    private readonly TestAuthority _authority = new();
    private readonly List<string> _acknowledged = [];
    private ProcessCluster _cluster = null!;
    private EtcdClientOptions _options = null!;
    private Application? _application;
    private string? _dropTable;
    private int _writes;

    public static IEnumerable<object[]> Rows =>
        from way in Enum.GetValues<WayIn>()
        from fault in Enum.GetValues<MemberFault>()
        where Environment.GetEnvironmentVariable("NETCD_MEMBER_FAULTS") == "all" || (way, fault) == QuickRow
        select new object[] { way, fault };

    private string[] ServerTls =>
        ["--cert-file", _authority.CertFile("server"), "--key-file", _authority.KeyFile("server")];

    public async Task InitializeAsync()
    {
        _authority.Issue("server", address: IPAddress.Loopback);
        var tls = new EtcdTlsOptions { CaFile = _authority.CaFile };
        _cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = [NetcdServer.Tools, NetcdServer.Tools, NetcdServer.Tools],
            Host = Host,
            HasRelays = true,
            Arguments = _ => [.. ServerTls, "--bcrypt-cost=4"],
            ClientTls = () =>
            {
                SslClientAuthenticationOptions settings = tls.ToHttp(Host);
                settings.ApplicationProtocols = [SslApplicationProtocol.Http2];
                return settings;
            },
        });
        _options = new() { Endpoints = [.. _cluster.Members.Select(static m => m.Process.ClientUrl)], Tls = tls };
        await using var open = new EtcdClient(_options with { RequestTimeout = ProcessCluster.Patience });
        await open.Auth.AddUserAsync("root", "secret");
        await open.Auth.GrantRoleAsync("root", "root");
        await open.Auth.EnableAsync();
        _options = _options with { User = "root", Password = "secret" };
    }

    public async Task DisposeAsync()
    {
        if (_dropTable is not null)
        {
            Nft($"delete table {_dropTable}");
        }

        await (_application?.DisposeAsync() ?? default);
        await _cluster.DisposeAsync();
        _authority.Dispose();
    }

    [ExtendedTheory]
    [MemberData(nameof(Rows))]
    public async Task Writes_watches_and_leases_survive(WayIn way, MemberFault fault)
    {
        // The gateway cannot see calls, so it notices lost packets late, and some faults not at all.
        bool mustReconnect = way == WayIn.Gateway && fault is MemberFault.Frozen or MemberFault.CutOff;
        int ttl = way == WayIn.Gateway ? 30 : 10;
        await using ProxyProcess? proxy = await StartProxyAsync(way);
        await using var healthy = new EtcdClient(
            _options with { Endpoints = [_options.Endpoints[1]], RequestTimeout = ProcessCluster.Patience });
        EtcdClientOptions options = proxy is null ? _options : _options with { Endpoints = [proxy.Endpoint] };
        long lease = (await healthy.Leases.GrantAsync(ttl)).ID;
        _application = new Application(options, way == WayIn.Etcdctl, lease);
        await ResumeAsync();
        await CatchUpAsync();

        await InjectAsync(fault, ResumeAsync);

        long injected = Stopwatch.GetTimestamp();
        await ResumeAsync();
        while (Stopwatch.GetElapsedTime(injected) < TimeSpan.FromSeconds(ttl + 3))
        {
            Assert.True(await PutAsync(), "a write failed after the writes had resumed");
            await Task.Delay(300);
        }

        await CatchUpAsync();
        Assert.Equal(_acknowledged, _application.Seen.Where(_acknowledged.Contains));
        Assert.Distinct(_application.Seen);
        Assert.True((await healthy.Leases.TimeToLiveAsync(lease)).TTL >= 0, "the lease has expired");

        async Task ResumeAsync()
        {
            for (int successes = 0, failures = 0; successes < Streak;)
            {
                successes = await PutAsync() ? successes + 1 : 0;
                Assert.True(successes > 0 || ++failures < 8, "the writes keep failing");
                if (successes == 0 && mustReconnect)
                {
                    await _application.DisposeAsync();
                    _application = new Application(options, usesEtcdctl: false, lease);
                }
            }
        }
    }

    private Task CatchUpAsync() => Soon.TrueAsync(() =>
    {
        _application!.AssertRunning();
        return _application.Seen.Contains(_acknowledged[^1]);
    });

    private async Task<bool> PutAsync()
    {
        bool isAcknowledged = await _application!.PutAsync($"{++_writes}");
        _acknowledged.AddRange(isAcknowledged ? [$"{_writes}"] : []);
        return isAcknowledged;
    }

    private async Task<ProxyProcess?> StartProxyAsync(WayIn way)
    {
        string members = string.Join(',', _options.Endpoints);
        return way switch
        {
            WayIn.Gateway => await ProxyProcess.StartAsync(NetcdServer.Path, ProxyProcess.Gateway, members),
            WayIn.GrpcProxy => await ProxyProcess.StartAsync(
                NetcdServer.Path, ProxyProcess.GrpcProxy, members, [.. ServerTls, "--cacert", _authority.CaFile]),
            _ => null,
        };
    }

    /// <summary>The victim is the first endpoint, which every way in tries first.</summary>
    private async Task InjectAsync(MemberFault fault, Func<Task> write)
    {
        ClusterMember victim = _cluster.Members[0];
        switch (fault)
        {
            case MemberFault.Killed:
                await victim.Process.KillAsync();
                break;
            case MemberFault.Frozen:
                victim.Process.Pause();
                break;
            case MemberFault.CutOff:
                _cluster.Network.Isolate(victim.Name);
                break;
            case MemberFault.PacketsDropped:
                DropPackets(IPEndPoint.Parse(victim.Process.Endpoint).Port);
                _cluster.Network.Isolate(victim.Name);
                break;
            case MemberFault.RollingRestart:
                foreach (ClusterMember member in _cluster.Members)
                {
                    await member.Process.TerminateAsync();
                    await write();
                    await member.RestartAsync();
                }

                break;
        }
    }

    /// <summary>The rules name the address too, because other tests can have this port on other addresses.</summary>
    private void DropPackets(int port)
    {
        Assert.True(
            NetworkInterface.GetAllNetworkInterfaces().All(static network =>
                network.GetIPProperties().UnicastAddresses.All(static own => IPAddress.IsLoopback(own.Address))),
            "Dropping packets needs a network namespace. Run scripts/soak.sh failover.");
        string table = $"inet fault{port}";
        Nft($"table {table} {{ chain input {{ type filter hook input priority 0; "
            + $"ip daddr {Host} tcp dport {port} drop; ip saddr {Host} tcp sport {port} drop; }}; }}");
        _dropTable = table;
    }

    private static void Nft(string command)
    {
        CommandResult result = ProcessRunner.Run("nft", [command], Ctl.Timeout);
        Assert.True(result.ExitCode == 0, result.StderrText);
    }
}
