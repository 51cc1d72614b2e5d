using Netcd.Client;
using Netcd.Client.Auth;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using Netcd.Stress.Probes;

namespace Netcd.Stress.Servers;

/// <summary>All servers of a run, with as many features turned on as can be combined.</summary>
internal sealed class Deployment : IDisposable
{
    // The long election timeout keeps a busy machine from causing elections, and gives requests 15 seconds.
    private static readonly string[] CommonFlags =
    [
        "--election-timeout=5000", "--heartbeat-interval=250", "--snapshot-count=100", "--bcrypt-cost=4",
        "--snapshot-catchup-entries=10", "--compaction-batch-limit=100", "--watch-progress-notify-interval=2s",
        "--max-connection-rate=100000", "--max-user-rate=100000", "--max-inflight-bytes=200000000",
        "--backup-to=backup", "--backup-interval=2s", "--backup-full-interval=1m", "--audit-log-path=audit",
    ];

    public Deployment()
    {
        var keys = new KeyFiles(Path.Join(Board.Directory, "servers"));
        string quotas = Path.Join(Board.Directory, "servers", "quotas");
        File.WriteAllText(quotas, "prefix /keys/ bytes=500MB keys=100000 write-rate=500MB/s\n");

        // No periodic job runs here, because it would hide a lost wake-up. The collector's port is reserved and closed.
        string collector = $"127.0.0.1:{FreePorts.Take(1)[0]}";
        Single = new Cluster("single", 1, tls: null, _ =>
        [
            .. CommonFlags, $"--quota-file={quotas}", "--enable-v2", "--trace=*", "--scrub-interval=0",
            $"--auth-token=jwt,sign-method=RS256,priv-key={keys.TokenKey},ttl=10m",
            "--enable-distributed-tracing", $"--distributed-tracing-address={collector}",
            "--distributed-tracing-sampling-rate=300000",
        ]);
        ServerProcess member = Single.Members[0];
        GrpcProxy = new ServerProcess("grpc-proxy", "http", proxy =>
        [
            "grpc-proxy", "start", $"--endpoints={member.ClientUrl}",
            $"--listen-addr={new Uri(proxy.ClientUrl).Authority}",
            $"--advertise-client-url={new Uri(proxy.ClientUrl).Authority}",
        ]);
        V2Proxy = new ServerProcess("v2-proxy", "http", proxy =>
        [
            "--proxy=on", "--data-dir=data", $"--listen-client-urls={proxy.ClientUrl}", "--proxy-failure-wait=500",
            "--proxy-refresh-interval=5000", $"--initial-cluster={member.Name}={member.PeerUrl}",
        ]);

        var tls = new EtcdTlsOptions { CaFile = keys.Authority, CertFile = keys.Certificate, KeyFile = keys.Key };
        Trio = new Cluster("trio", 3, tls, _ =>
        [
            .. CommonFlags, $"--quota-file={quotas}", "--scrub-interval=30s", "--corrupt-check-time=30s",
            "--auto-compaction-retention=1m", "--backend-batch-interval=50ms", "--feature-gates=LeaseCheckpoint=true",
            .. TlsFlags(keys, "--"), .. TlsFlags(keys, "--peer-"),
        ]);
    }

    /// <summary>One member without TLS, with signed tokens, tracing and the APIs of etcd 0.x and 2.</summary>
    public Cluster Single { get; }

    /// <summary>Three members with client certificates, simple tokens and periodic maintenance.</summary>
    public Cluster Trio { get; }

    public ServerProcess GrpcProxy { get; }

    public ServerProcess V2Proxy { get; }

    /// <summary>Starts a cluster for the first time, and enables authentication.</summary>
    public async Task SetUpAsync(Cluster cluster, CancellationToken cancellation)
    {
        await cluster.StartAsync(cancellation);
        await Cluster.RetryAsync(() => EnableAuthenticationAsync(cluster.Client.Auth, cancellation), cancellation);
        cluster.Others.AddRange(cluster == Single ? [GrpcProxy, V2Proxy] : []);
        await cluster.StartAsync(cancellation);
    }

    public void Dispose()
    {
        Single.Dispose();
        Trio.Dispose();
    }

    private static async Task<AuthEnableResponse> EnableAuthenticationAsync(
        AuthClient auth, CancellationToken cancellation)
    {
        if ((await auth.ListUsersAsync(cancellation)).Users.Count == 0)
        {
            await auth.AddUserAsync("root", Cluster.Password, cancellation);
        }

        await auth.GrantRoleAsync("root", "root", cancellation);
        return await auth.EnableAsync(cancellation);
    }

    private static string[] TlsFlags(KeyFiles keys, string prefix) =>
    [
        $"{prefix}cert-file={keys.Certificate}", $"{prefix}key-file={keys.Key}",
        $"{prefix}trusted-ca-file={keys.Authority}", $"{prefix}client-cert-auth",
    ];
}
