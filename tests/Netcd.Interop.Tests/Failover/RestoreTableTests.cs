using Netcd.Client;
using Netcd.Client.Concurrency;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Failover;

/// <summary>Restores a cluster twice under real clients, which are never restarted.</summary>
/// <remarks>
/// NETCD_RESTORES=all runs every row, and requires the clients to recover within 30 seconds. NETCD_NEWEST_PATRONI adds
/// that Patroni, and KUBE adds an API server to the rows without authentication.
/// </remarks>
public sealed class RestoreTableTests : IAsyncLifetime
{
    private const string Kept = """{"state": "kept"}""";
    private const string LockName = "held";

    private static readonly bool IsSoak = Environment.GetEnvironmentVariable("NETCD_RESTORES") == "all";
    private static readonly TimeSpan Limit = IsSoak ? TimeSpan.FromSeconds(30) : 2 * ProcessCluster.Patience;

    private readonly TempFolder _folder = new();
    private readonly OperationLog _log = new();
    private readonly DotnetApplication _application = new();
    private readonly Stack<IAsyncDisposable> _running = new();
    private readonly List<string> _readers = ["go/watch"];
    private readonly List<string> _workers = ["go/session"];
    private EtcdClient _etcd = null!;

    public static IEnumerable<object[]> Rows =>
        from way in Enum.GetValues<RestoreWay>()
        from token in (string[])["none", "simple", "jwt"]
        from bumps in (bool[])[false, true]
        where !bumps || (way is not (RestoreWay.Force or RestoreWay.Takeover) && token != "jwt")
        where IsSoak || (way, token, bumps) is (RestoreWay.Snapshot, "simple", true) or (RestoreWay.Force, "jwt", false)
        select new object[] { way, token, bumps };

    public Task InitializeAsync() => File.WriteAllTextAsync(_folder["jwt.key"], new string('k', 64));

    public async Task DisposeAsync()
    {
        foreach (IAsyncDisposable running in _running)
        {
            await running.DisposeAsync();
        }

        _folder.Dispose();
    }

    [ExtendedTheory]
    [MemberData(nameof(Rows))]
    public async Task Running_clients_carry_on_after_two_restores(RestoreWay way, string token, bool bumpsSecond)
    {
        string tokens = token == "jwt" ? $"jwt,sign-method=HS256,priv-key={_folder["jwt.key"]}" : "simple";
        string[] flags = ["--bcrypt-cost=4", "--strict-reconfig-check=false", $"--auth-token={tokens}"];
        ProcessCluster cluster = await ProcessCluster.StartAsync(
            new() { Kinds = [NetcdServer.Tools, NetcdServer.Tools, NetcdServer.Tools], Arguments = _ => flags });
        _running.Push(cluster);
        string password = token == "none" ? "" : "secret";
        var restored = new RestoredCluster(cluster, way, flags, password == "" ? [] : ["--user=root:secret"], _folder);
        await cluster.RunAsync(async () =>
        {
            await StartClientsAsync(cluster, password);
            CancellationToken lost = _application.Lock.Lost;
            await RestoreAsync(restored, """{"state": "undone"}""", []);
            string[] bump = bumpsSecond ? ["--bump-revision=1000000000", "--mark-compacted"] : [];
            await RestoreAsync(restored, """{"state": "undone again"}""", bump);

            Assert.Equal((false, 1), (lost.IsCancellationRequested, _application.MostLeaders));
            Assert.DoesNotContain(_log.All, static operation => operation.Name == "go/waiter");
            await _application.Lock.DisposeAsync();
            await UntilAsync("the waiter", () => _log.All.Any(static operation => operation.Name == "go/waiter"));
        });
    }

    private static Task UntilAsync(string what, Func<bool> holds) =>
        Poll.UntilAsync(what, Limit, () => Task.FromResult(holds()));

    private async Task RestoreAsync(RestoredCluster cluster, string undone, string[] flags)
    {
        await using IEtcdSession session = await _etcd.OpenSessionAsync(TimeSpan.FromSeconds(15));
        await using (await session.LockAsync("released"))
        {
            await cluster.KeepAsync(() => WriteAsync(Kept));
        }

        long seen = await WriteAsync(undone);
        await ExpectAsync(undone);
        ResponseHeader before = (await _etcd.Kv.GetAsync("app/State")).Header;

        await cluster.RestoreAsync(flags);

        await ExpectAsync(Kept);
        ResponseHeader after = (await _etcd.Kv.GetAsync("app/State")).Header;
        Assert.InRange(after.Revision, Math.Max(seen, before.Revision) + 1, 100_000_000_000_000);
        Assert.True(after.RaftTerm > before.RaftTerm, $"the term {before.RaftTerm} became {after.RaftTerm}");
        await using HeldLock? free = await _etcd.TryLockAsync("released", Limit);
        Assert.NotNull(free);
    }

    // A member may be stopping, so the write is repeated until it is acknowledged.
    private async Task<long> WriteAsync(string state)
    {
        long revision = 0;
        await Poll.UntilAsync("a write", Limit, async () => (revision = (await _etcd.Kv.Txn().Then(
            [.. _readers.Append("").Select(name => Client.Kv.Operation.Put(KeyOf(name), state))]).CommitAsync())
            .Header.Revision) > 0);
        return revision;

        static string KeyOf(string name) => name == "" ? "app/State" : $"/service/{name}/config";
    }

    private async Task ExpectAsync(string state)
    {
        DateTimeOffset since = DateTimeOffset.UtcNow;
        await Task.WhenAll([
            UntilAsync($"{state} in .NET", () => _application.Sees(state)),
            .. _readers.Select(name => UntilAsync(name, () => Recent(name).Any(o => o.Detail == state))),
            .. _workers.Select(name => UntilAsync(name, () => Recent(name).Any())),
        ]);

        IEnumerable<OperationLog.Operation> Recent(string name) =>
            _log.All.Where(operation => operation.Name == name && operation.Succeeded && operation.Started >= since);
    }

    private async Task StartClientsAsync(ProcessCluster cluster, string password)
    {
        string[] urls = [.. cluster.Members.Select(static member => member.Process.ClientUrl)];
        string list = string.Join(',', urls);
        var options = new EtcdClientOptions { Endpoints = urls, RequestTimeout = ProcessCluster.Patience };
        if (password != "")
        {
            await using var open = new EtcdClient(options);
            await open.Auth.AddUserAsync("root", password);
            await open.Auth.GrantRoleAsync("root", "root");
            await open.Auth.EnableAsync();
            options = options with { User = "root", Password = password };
        }

        _running.Push(_etcd = new EtcdClient(options));
        _running.Push(_application);
        string? newest = Environment.GetEnvironmentVariable("NETCD_NEWEST_PATRONI");
        _readers.AddRange(newest is null ? ["patroni"] : ["patroni", "newest-patroni"]);
        await WriteAsync(Kept);
        await _application.StartAsync(_etcd, password == "" ? list : $"{list};User=root;Password={password}", LockName);
        _running.Push(ClientProgram.Go(
            _log, urls, $"-password={password}", "-restored=/service/go/watch/config", $"-lock={LockName}"));
        _running.Push(ClientProgram.Script(_log, "patroni_primary.py", "patroni", list, password));
        if (newest is not null)
        {
            _running.Push(ClientProgram.Script(_log, "patroni_primary.py", "newest-patroni", list, password, newest));
        }

        if (password == "" && Environment.GetEnvironmentVariable("KUBE") is not null)
        {
            _workers.AddRange(["kubernetes/write", "kubernetes/cache"]);
            _running.Push(
                ClientProgram.Script(_log, "api_server.py", "restored", list, $"{FreePorts.Take(1)[0]}", _folder.Path));
        }

        await _log.StartedAsync([.. _readers, .. _workers]);
        await ExpectAsync(Kept);
    }
}
