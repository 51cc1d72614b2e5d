using System.Diagnostics;
using System.Net;
using Netcd.Bench.Servers;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.Bench.Interfaces;

/// <summary>A running cluster with keys, and the clients that call it.</summary>
internal sealed class Stage : IAsyncDisposable
{
    // Both servers commit their database up to 100 ms after a write, and that belongs to its cost.
    private static readonly TimeSpan DeferredWork = TimeSpan.FromMilliseconds(150);

    private readonly ProcessCluster _cluster;
    private ProxyProcess? _proxy;

    private Stage(ProcessCluster cluster, ClusterMember member, TestCertificate certificate, Contestant contestant)
    {
        (_cluster, Member, Certificate, Contestant) = (cluster, member, certificate, contestant);
        Grpc = new GrpcCaller(IPEndPoint.Parse(member.Process.Endpoint), IsTls ? certificate.ClientOptions : null);
        Http = new HttpCaller(member.Process.ClientUrl, IsTls ? certificate.ClientOptions() : null);
    }

    /// <summary>The member that clients call. In a cluster of three, it is a follower.</summary>
    public ClusterMember Member { get; }

    public TestCertificate Certificate { get; }

    public Contestant Contestant { get; }

    public GrpcCaller Grpc { get; private set; }

    public HttpCaller Http { get; }

    public TempFolder Files { get; } = new();

    /// <summary>The number of keys below <see cref="SampleKeys.Prefix"/>.</summary>
    public int Keys { get; private init; }

    public bool IsTls => Member.Process.ClientUrl.StartsWith("https:", StringComparison.Ordinal);

    public static async Task<Stage> StartAsync(Trial trial, Setup setup, int size, TestCertificate certificate)
    {
        string programs = Path.GetDirectoryName(trial.Program)!;
        var tools = new Toolset(
            trial.Program, trial.Program, Path.Combine(programs, "etcdctl"), Path.Combine(programs, "etcdutl"));
        ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = setup.IsLikeKubeadm ? [tools, tools, tools] : [tools],
            Host = TestCertificate.Host,
            HasPeerTls = setup.IsLikeKubeadm,
            ClientTls = setup.IsLikeKubeadm ? certificate.ClientOptions : null,
            Arguments = _ =>
            [
                .. setup.IsLikeKubeadm ? certificate.Flags : [],
                .. setup.IsV2 ? ["--enable-v2=true"] : Array.Empty<string>(),
                $"--auth-token={(setup.UsesJwt ? $"jwt,sign-method=RS256,priv-key={certificate.KeyFile}" : "simple")}",
            ],
        });
        ClusterMember leader = await cluster.LeaderAsync();
        ClusterMember member = cluster.Members.FirstOrDefault(member => member != leader) ?? leader;
        var stage = new Stage(cluster, member, certificate, trial.Contestant) { Keys = size / setup.KeyDivisor };
        try
        {
            await stage.PrepareAsync(setup);
            return stage;
        }
        catch
        {
            await stage.DisposeAsync();
            throw;
        }
    }

    /// <summary>Makes a call for each number below a count, with a number of calls in flight.</summary>
    public static Task RunAsync(int count, Func<int, Task> call, int clients) => Parallel.ForAsync(
        0, count, new ParallelOptions { MaxDegreeOfParallelism = clients }, (number, _) => new ValueTask(call(number)));

    /// <summary>Measures calls, after one that warms up and gets the count as its number.</summary>
    public async Task<Cost> RepeatAsync(int count, Func<int, Task> call, int clients = 1)
    {
        await call(count);
        return await MeasureAsync(() => RunAsync(count, call, clients));
    }

    /// <summary>Returns what some work costs the proxy, or all members if there is no proxy.</summary>
    public async Task<Cost> MeasureAsync(Func<Task> work)
    {
        var processes = new ProcessCost(
            _proxy is null ? [.. _cluster.Members.Select(static member => member.Process.ProcessId)] : [_proxy.Id]);
        await Task.Delay(DeferredWork);
        processes.ResetPeak();
        TimeSpan before = processes.Cpu;
        long started = Stopwatch.GetTimestamp();
        await work();
        TimeSpan elapsed = Stopwatch.GetElapsedTime(started);
        await Task.Delay(DeferredWork);
        return new Cost(processes.Cpu - before, elapsed, processes.PeakMegabytes);
    }

    public async ValueTask DisposeAsync()
    {
        Grpc.Dispose();
        Http.Dispose();
        _proxy?.Dispose();
        await _cluster.DisposeAsync();
        Files.Dispose();
    }

    private async Task PrepareAsync(Setup setup)
    {
        await RunAsync(Keys / SampleKeys.PerRevision, n => Grpc.CallAsync("KV/Txn", SampleKeys.Puts(n)), clients: 50);
        await Grpc.PutAsync(SampleKeys.Last, SampleKeys.Value(0));
        await (setup.PrepareAsync?.Invoke(this) ?? Task.CompletedTask);
        if (setup.Proxy is { } kind)
        {
            _proxy = new ProxyProcess(Member, kind, Files["proxy"]);
            Grpc.Dispose();
            Grpc = new GrpcCaller(_proxy.EndPoint, null);
            await Poll.UntilAsync(
                $"the {kind}", ProcessCluster.Patience, async () => await Grpc.GetAsync(SampleKeys.Last) is not null);
        }
    }
}
