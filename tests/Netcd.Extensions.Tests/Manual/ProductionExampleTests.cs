using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization;
using Netcd.Client;
using Netcd.Client.Concurrency;
using Netcd.Client.Kv;
using Netcd.Embedded;
using Netcd.Rpc;
using Netcd.Server.Tests.Tls;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests.Manual;

/// <summary>Runs the examples of the guides. <see cref="ExampleTests"/> compares them with the pages.</summary>
public sealed partial class ProductionExampleTests : IAsyncLifetime
{
    private InMemoryEtcd _cluster = null!;
    private EtcdClient _etcd = null!;

    public async Task InitializeAsync()
    {
        _cluster = await InMemoryEtcd.StartAsync();
        _etcd = _cluster.CreateClient(new EtcdClientOptions { RequestTimeout = null });
    }

    public async Task DisposeAsync()
    {
        await _etcd.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_fenced_write_fails_once_the_lock_has_passed_on()
    {
        await using HeldLock first = await _etcd.LockAsync("invoices");
        Assert.True(await WriteAsync(_etcd, first, "first"));

        await _etcd.DeleteAsync(first.Key);
        await using HeldLock second = await _etcd.LockAsync("invoices");

        Assert.True(await WriteAsync(_etcd, second, "second"));
        Assert.False(await WriteAsync(_etcd, first, "late"));
        Assert.True((await _etcd.GetAsync("last-invoice"))?.Value == "second");

        static async Task<bool> WriteAsync(IEtcdClient etcd, HeldLock held, string number)
        {
            EtcdTransaction write = new EtcdTransaction()
                .IfCreatedAt(held.Key, held.Revision)
                .Put("last-invoice", number);
            bool isWritten = (await etcd.CommitAsync(write)).Succeeded;
            return isWritten;
        }
    }

    [Fact]
    public async Task A_consumer_reads_the_keys_again_after_a_compaction()
    {
        long saved = await _etcd.PutAsync("jobs/1", "");
        await _etcd.PutAsync("jobs/2", "");
        await _etcd.Kv.CompactAsync(await _etcd.PutAsync("jobs/3", ""));
        var jobs = new Jobs();
        using var stop = new CancellationTokenSource();

        Task following = FollowAsync(_etcd, saved, jobs, stop.Token);
        await Soon.TrueAsync(() => jobs.Keys == "jobs/1 jobs/2 jobs/3");
        await _etcd.DeleteAsync("jobs/2");

        await Soon.TrueAsync(() => jobs.Keys == "jobs/1 jobs/3");
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }

    [Fact]
    public async Task After_a_restore_a_mirror_follows_a_lock_is_lost_and_a_watch_ends()
    {
        EtcdClient etcd = _etcd;
        await etcd.PutAsync("jobs/1", "newer than the backup");
        await using EtcdMirror<string> mirror = await etcd.MirrorAsync(EtcdKeys.Prefix("jobs/"));
        await using EtcdWatch watch = await etcd.WatchAsync(EtcdKeys.Prefix("jobs/"));
        await using HeldLock held = await etcd.LockAsync("invoices");

        await RestoreEmptyBackupAsync();

        await Soon.TrueAsync(() => mirror.Count == 0);
        await Soon.TrueAsync(() => held.Lost.IsCancellationRequested);
        EtcdException ended = await Assert.ThrowsAnyAsync<EtcdException>(async () => await watch.FirstAsync());
        Assert.Equal(RpcStatusCode.OutOfRange, ended.Code);
    }

    [Fact]
    public async Task A_mirror_is_read_by_whole_keys()
    {
        EtcdClient etcd = _etcd;
        await etcd.CommitAsync(new EtcdTransaction().Put("shop/street", "1 High Street").Put("shop/city", "Leeds"));

        await using EtcdMirror<string> shop = await etcd.MirrorAsync(EtcdKeys.Prefix("shop/"));
        string name = shop.GetValueOrDefault("shop/name", "Unnamed");

        IReadOnlyDictionary<string, string> snapshot = shop.Current;    // does not change while you read it
        string address = $"{snapshot["shop/street"]}, {snapshot["shop/city"]}";

        Assert.Equal(("Unnamed", "1 High Street, Leeds"), (name, address));
    }

    [Fact]
    public async Task A_free_lock_is_acquired_within_its_wait()
    {
        EtcdClient etcd = _etcd;
        await using HeldLock? held = await etcd.TryLockAsync("invoices", TimeSpan.FromSeconds(5));

        Assert.NotNull(held);
        Assert.Null(await etcd.TryLockAsync("invoices"));
    }

    [Fact]
    public async Task Typed_values_and_their_changes_arrive()
    {
        EtcdClient etcd = _etcd;
        var log = new ConcurrentQueue<string>();
        await etcd.PutJsonAsync("products/tea", new Product("Tea", 3), ShopJson.Default.Product);
        EtcdEntry<Product>? tea = await etcd.GetJsonAsync("products/tea", ShopJson.Default.Product);

        await using EtcdMirror<Product> products =
            await etcd.MirrorJsonAsync(EtcdKeys.Prefix("products/"), ShopJson.Default.Product);
        products.KeysChanged += changes =>
        {
            foreach (EtcdMirrorChange<Product> change in changes)
            {
                log.Enqueue($"{change.Kind} {change.Key}: {change.OldValue?.Price} to {change.NewValue?.Price}");
            }
        };
        await etcd.TryPutJsonAsync(tea!.Key, tea.Value with { Price = 4 }, ShopJson.Default.Product, tea.Revision);

        await Soon.TrueAsync(() => log.Contains("Updated products/tea: 3 to 4"));
        await Soon.TrueAsync(() =>
        {
            bool isStale = DateTimeOffset.UtcNow - products.LastContact > TimeSpan.FromSeconds(10);
            return !isStale;
        });
    }

    [Fact]
    public async Task A_client_connects_with_mutual_TLS()
    {
        using var ca = new TestAuthority();
        using var data = new TempFolder();
        ca.Issue("server", address: IPAddress.Loopback);
        X509Certificate2 certificate = ca.Issue("client");
        string caFile = ca.CaFile;
        await using EmbeddedEtcd server = await EmbeddedEtcd.StartAsync(new EmbeddedEtcdOptions
        {
            DataDirectory = data.Path,
            ClientUrl = "https://127.0.0.1:0",
            Configure = options => options with
            {
                Tls = new()
                {
                    Client = new()
                    {
                        CertFile = ca.CertFile("server"),
                        KeyFile = ca.KeyFile("server"),
                        TrustedCaFile = caFile,
                        ClientCertAuth = true,
                    },
                },
            },
        });
        string url = server.ClientUrl!;

        await using var etcd = new EtcdClient(new EtcdClientOptions
        {
            Endpoints = [url],
            Tls = new EtcdTlsOptions { CaFile = caFile, Certificate = certificate },
        });

        Assert.Null(await etcd.WithTimeout(null).GetAsync("k"));
        await using var stranger = new EtcdClient(etcd.Options with { Tls = new EtcdTlsOptions { CaFile = caFile } });
        await Assert.ThrowsAsync<EtcdException>(() => stranger.GetAsync("k"));
    }

    [Fact]
    public async Task A_password_comes_from_a_file()
    {
        using var folder = new TempFolder();
        string passwordFile = folder["password"];
        await File.WriteAllTextAsync(passwordFile, "secret\n");
        await using InMemoryEtcd cluster = await InMemoryEtcd.StartAsync(options: new() { RootPassword = "secret" });
        var options = new EtcdClientOptions { User = "root", RequestTimeout = null };

        options = options with
        {
            PasswordProvider = async cancellation => (await File.ReadAllTextAsync(passwordFile, cancellation)).Trim(),
        };

        await using EtcdClient etcd = cluster.CreateClient(options);
        Assert.Null(await etcd.GetAsync("k"));
    }

    private static async Task FollowAsync(IEtcdClient etcd, long revision, Jobs jobs, CancellationToken stop)
    {
        KeyRange range = EtcdKeys.Prefix("jobs/");
        while (true)
        {
            try
            {
                await using EtcdWatch watch = await etcd.WatchAsync(range, new() { FromRevision = revision + 1 }, stop);
                await foreach (IReadOnlyList<EtcdChange> changes in watch.Batches)
                {
                    jobs.Apply(changes);
                }
            }
            catch (EtcdException e) when (e.Code == RpcStatusCode.OutOfRange)
            {
                EtcdTransactionResult current = await etcd.CommitAsync(new EtcdTransaction().Get(range), stop);
                jobs.ReplaceAll(current.Entries);
                revision = current.Revision;
            }
        }
    }

    /// <summary>The member comes back with the same cluster ID and without any keys.</summary>
    private Task RestoreEmptyBackupAsync()
    {
        _cluster.Members[0].LoseDisk();
        return _cluster.Members[0].RestartAsync();
    }

    private sealed record Product(string Name, decimal Price);

    [JsonSerializable(typeof(Product))]
    private sealed partial class ShopJson : JsonSerializerContext;

    private sealed class Jobs
    {
        private volatile string[] _keys = [];

        public string Keys => string.Join(' ', _keys);

        public void ReplaceAll(IEnumerable<EtcdEntry> entries) => _keys = [.. entries.Select(e => e.Key.ToString())];

        public void Apply(IEnumerable<EtcdChange> changes)
        {
            foreach (EtcdChange change in changes)
            {
                string key = change.Key;
                _keys = [.. change.Entry is null ? _keys.Except([key]) : _keys.Union([key])];
            }
        }
    }
}
