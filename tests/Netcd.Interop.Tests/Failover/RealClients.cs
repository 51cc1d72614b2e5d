using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Failover;

/// <summary>
/// Runs other people's clients against a cluster, each with the victim as its only endpoint and with all endpoints. A
/// client that keeps to one member begins at the victim. API servers take part if the variable KUBE names their
/// directory.
/// </summary>
internal sealed class RealClients : IAsyncDisposable
{
    public const string One = "one";
    public const string All = "all";

    private static readonly string[] Repeated =
    [
        "go/put", "go/read", "go/patient-read", "go/renewal", "go/watch", "go/leader-watch", "go/session",
        "pick_first/put", "pick_first/read", "round_robin/put", "round_robin/read", "patroni/cycle", "node/put",
        "node/read", "dotnet-etcd/put", "dotnet-etcd/read",
    ];

    /// <summary>These wait for a change that comes only after the outage, so they are silent until then.</summary>
    private static readonly string[] Waiting = ["go/quiet-watch", "go/waiter", "node/quiet-watch", "node/waiter"];

    private static readonly string[] Kubernetes = ["kubernetes/write", "kubernetes/read", "kubernetes/leader-watch"];
    private static readonly string[] Locks = ["go-one", "go-all", "node-one", "node-all"];
    private static readonly bool HasKubernetes = Environment.GetEnvironmentVariable("KUBE") is not null;

    private readonly Dictionary<string, OperationLog> _logs = new() { [One] = new(), [All] = new() };
    private readonly List<IAsyncDisposable> _programs = [];
    private readonly TempFolder _folder = new();
    private readonly SickCluster _cluster;
    private readonly EtcdClient _operator;
    private DateTimeOffset _began;
    private DateTimeOffset _released;

    public RealClients(SickCluster cluster) =>
        (_cluster, _operator) = (cluster, SickCluster.ClientOf(cluster.Processes.Members[^1], password: ""));

    /// <summary>Starts the clients, and compacts the revisions at which the quiet ones began to wait.</summary>
    public async Task StartAsync()
    {
        // An API server needs several seconds of CPU time to start, which the other clients would not leave it.
        if (HasKubernetes)
        {
            await Task.WhenAll(_logs.Keys.Select(StartApiServerAsync));
        }

        foreach (string name in Locks)
        {
            await _operator.Kv.PutAsync($"election/{name}/holder", "");
        }

        foreach ((string variant, OperationLog log) in _logs)
        {
            Start(variant, log, UrlsOf(variant));
        }

        await Task.WhenAll(_logs.Select(static pair => pair.Value.StartedAsync(RepeatedBy(pair.Key))));
        await Poll.UntilAsync("the waiters", ProcessCluster.Patience, async () =>
            (await _operator.Kv.GetAsync(KeyRange.Prefix("election/"))).Count == 2 * Locks.Length);

        // No call shows that a waiter has opened its watch, but it has by the time that later calls have passed.
        await Task.WhenAll(_logs.Values.Select(
            static log => log.ExpectSuccessAsync(DateTimeOffset.UtcNow, 4, "go/read", "node/read")));
        await _operator.Kv.CompactAsync((await _operator.Kv.PutAsync("counter", "")).Header.Revision);
        _began = DateTimeOffset.UtcNow;
    }

    /// <summary>Makes the changes that the quiet clients wait for.</summary>
    public async Task ReleaseWaitersAsync()
    {
        _released = DateTimeOffset.UtcNow;
        await _operator.Kv.PutAsync("quiet", "");
        foreach (string name in Locks)
        {
            await _operator.Kv.DeleteAsync($"election/{name}/holder");
        }
    }

    /// <summary>Asserts that no such operation of the clients with all endpoints has failed since a time.</summary>
    public Task ExpectSuccessAsync(DateTimeOffset since, int times, string[] names) =>
        _logs[All].ExpectSuccessAsync(since, times, names, ignoresOthers: true);

    /// <summary>Returns what each kind of operation has suffered since the start, by variant and name.</summary>
    public Dictionary<string, Damage> Judge() => _logs.SelectMany(pair =>
        RepeatedBy(pair.Key).Concat(Waiting).Concat(pair.Key == One ? ["python-etcd3/quiet-watch"] : []).Select(name =>
            ($"{pair.Key} {name}", Damage.Of(pair.Value.All.Where(o => o.Name == name), _began, _released))))
        .ToDictionary();

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable program in _programs)
        {
            await program.DisposeAsync();
        }

        await _operator.DisposeAsync();
        _folder.Dispose();
    }

    private static string[] RepeatedBy(string variant) =>
    [
        .. Repeated,
        .. variant == One ? ["python-etcd3/put", "python-etcd3/read"] : Array.Empty<string>(),
        .. HasKubernetes ? Kubernetes : [],
    ];

    private void Start(string variant, OperationLog log, string[] urls)
    {
        string list = string.Join(',', urls);
        _programs.Add(ClientProgram.Go(log, urls, $"-lock=election/go-{variant}"));
        _programs.Add(ClientProgram.Script(log, "grpc_clients.py", variant, list));
        _programs.Add(ClientProgram.Script(log, "node_client.mjs", variant, list));
        _programs.Add(new DotnetEtcdClient(log, urls));
    }

    private Task StartApiServerAsync(string variant)
    {
        string list = string.Join(',', UrlsOf(variant));
        string directory = Directory.CreateDirectory(_folder[variant]).FullName;
        int port = FreePorts.Take(1)[0];
        _programs.Add(ClientProgram.Script(_logs[variant], "api_server.py", variant, list, $"{port}", directory));
        return _logs[variant].StartedAsync(Kubernetes);
    }

    private string[] UrlsOf(string variant) => variant == One ? _cluster.Urls[..1] : _cluster.Urls;
}
