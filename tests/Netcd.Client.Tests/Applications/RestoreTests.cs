using Netcd.Client.Concurrency;
using Netcd.Client.Leases;
using Netcd.Rpc;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Client.Tests.Applications;

/// <summary>A client whose cluster is replaced by one with the same ID and another history.</summary>
public sealed class RestoreTests : IAsyncLifetime
{
    private readonly List<Stream> _connections = [];
    private InMemoryEtcd _original = null!;
    private InMemoryEtcd _restored = null!;
    private EtcdClient _direct = null!;
    private EtcdClient _etcd = null!;
    private volatile EtcdClientOptions _target = null!;

    public async Task InitializeAsync()
    {
        _original = await InMemoryEtcd.StartAsync();
        _restored = await InMemoryEtcd.StartAsync();
        _direct = _restored.CreateClient();
        await using EtcdClient original = _original.CreateClient();
        _target = original.Options;
        _etcd = new EtcdClient(_target with
        {
            RequestTimeout = null,
            Dial = async (address, cancellation) =>
            {
                Stream connection = await _target.Dial!(address, cancellation);
                lock (_connections)
                {
                    _connections.Add(connection);
                }

                return connection;
            },
        });
    }

    public async Task DisposeAsync()
    {
        await _etcd.DisposeAsync();
        await _direct.DisposeAsync();
        await _original.DisposeAsync();
        await _restored.DisposeAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(9)]
    public async Task A_mirror_follows_the_restored_state(int writesAfterRestore)
    {
        await _etcd.PutAsync("shop/undone", "old");
        await WriteAsync(_etcd, "shop/limit", "old", 2);
        await using EtcdMirror<string> mirror = await _etcd.MirrorAsync(EtcdKeys.Prefix("shop/"));
        await WriteAsync(_direct, "shop/limit", "new", writesAfterRestore);

        await RestoreAsync();

        await Soon.TrueAsync(() => mirror.Count == 1 && mirror["shop/limit"] == "new");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(9)]
    public async Task A_watch_ends_when_its_history_is_gone(int writesAfterRestore)
    {
        await using EtcdWatch watch = await _etcd.WatchAsync("key");
        await WriteAsync(_etcd, "key", "old", 3);
        await watch.Take(3).ToListAsync();
        await WriteAsync(_direct, "key", "new", writesAfterRestore);

        await RestoreAsync();

        EtcdException e = await Assert.ThrowsAnyAsync<EtcdException>(() => Soon.Async(watch.FirstAsync().AsTask()));
        Assert.Equal(RpcStatusCode.OutOfRange, e.Code);
    }

    [Fact]
    public async Task A_lock_is_lost_when_the_backup_has_its_lease_but_not_its_key()
    {
        await using IEtcdSession session = await _etcd.OpenSessionAsync(TimeSpan.FromMinutes(10));
        await _direct.Leases.GrantAsync(600, session.LeaseId);
        await using HeldLock held = await session.LockAsync("lock");
        CancellationToken lost = held.Lost;

        await RestoreAsync();

        await Soon.TrueAsync(() => lost.IsCancellationRequested);
        Assert.False(session.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_holder_watches_its_lock_before_it_first_asks_whether_it_is_lost()
    {
        await using IEtcdSession session = await _etcd.OpenSessionAsync(TimeSpan.FromMinutes(30));
        await using HeldLock held = await session.LockAsync("lock");
        await _etcd.Leases.KeepAliveOnceAsync(session.LeaseId);
        await using EtcdClient other = _original.CreateClient();

        await other.Leases.RevokeAsync(session.LeaseId);

        // The next renewal is minutes away, so only a watch of the key can notice the revocation.
        await Soon.TrueAsync(() => session.Lost.IsCancellationRequested);
        Assert.True(held.Lost.IsCancellationRequested);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(false, 20)]
    public async Task A_released_lock_that_returns_is_deleted_and_other_keys_of_its_lease_stay(
        bool isHeldAgain, int writesAfterRestore)
    {
        await using IEtcdSession session = await _etcd.OpenSessionAsync(TimeSpan.FromSeconds(15));
        await _etcd.Leases.KeepAliveOnceAsync(session.LeaseId);
        await _direct.Leases.GrantAsync(600, session.LeaseId);
        var leased = new PutOptions { LeaseId = session.LeaseId };
        await using HeldLock kept = await session.LockAsync("kept");
        HeldLock released = await session.LockAsync("released");
        await _direct.PutAsync(kept.Key, "", leased);
        await _direct.PutAsync(released.Key, "", leased);
        await _direct.PutAsync($"a-worker/{session.LeaseId:x}", "", leased);
        await WriteAsync(_etcd, "after the backup", "", 3);
        await released.DisposeAsync();
        await using HeldLock? again = isHeldAgain ? await session.LockAsync("released") : null;
        await WriteAsync(_direct, "after the restore", "", writesAfterRestore);

        await RestoreAsync();

        await using HeldLock other = await Soon.Async(_direct.LockAsync("released"));
        Assert.Equal(2, (await _direct.Leases.TimeToLiveAsync(session.LeaseId, keys: true)).Keys.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_lease_that_has_forgotten_its_locks_ends_only_after_a_restore(bool isRestored)
    {
        await using LeaseHandle lease = await _etcd.Leases.HoldAsync(15);
        await _etcd.Leases.KeepAliveOnceAsync(lease.Id);
        await _direct.Leases.GrantAsync(600, lease.Id);
        await using EtcdClient original = _original.CreateClient();
        EtcdClient next = isRestored ? _direct : original;
        var leased = new PutOptions { LeaseId = lease.Id };
        long written = await next.PutAsync($"a-worker/{lease.Id:x}", "", leased);
        for (int i = 0; i <= 10_001; i++)
        {
            lease.Places.Track($"order-{i}", written, static () => Task.CompletedTask);
        }

        // Both clusters get far ahead of the last renewal, but only a restore compacts the revisions before.
        await (await _etcd.Locks.AcquireAsync("lock", lease)).DisposeAsync();
        await Task.WhenAll(Enumerable.Range(0, 1100).Select(_ => next.PutAsync("busy", "")));
        await (isRestored ? next.Kv.CompactAsync(await next.PutAsync("busy", "")) : Task.CompletedTask);

        // The cleanup deletes this key after it has examined the other one.
        EtcdBytes released = $"released/{lease.Id:x}";
        lease.Places.Track(released, await next.PutAsync(released, "", leased), static () => Task.CompletedTask);
        await using EtcdWatch deletion = await next.WatchAsync(released);
        await (isRestored ? RestoreAsync() : DisconnectAsync());

        await Soon.Async(deletion.FirstAsync().AsTask());
        Assert.Equal(isRestored, lease.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_reconnect_to_the_same_history_disturbs_nothing()
    {
        await using HeldLock held = await _etcd.LockAsync("lock");
        CancellationToken lost = held.Lost;
        await using EtcdWatch watch = await _etcd.WatchAsync("key");
        await _etcd.PutAsync("key", "1");
        await watch.FirstAsync();
        await using EtcdMirror<string> mirror = await _etcd.MirrorAsync(EtcdKeys.One("key"));

        await DisconnectAsync();
        await using EtcdClient other = _original.CreateClient();
        await other.PutAsync("key", "2");

        Assert.Equal("2", (await Soon.Async(watch.FirstAsync().AsTask())).Entry!.Value.ToString());
        await Soon.TrueAsync(() => mirror["key"] == "2");
        Assert.False(lost.IsCancellationRequested);
        await other.DeleteAsync(held.Key);
        await Soon.TrueAsync(() => lost.IsCancellationRequested);
    }

    private static async Task WriteAsync(EtcdClient etcd, string key, string value, int times)
    {
        for (int i = 0; i < times; i++)
        {
            await etcd.PutAsync(key, value);
        }
    }

    private Task RestoreAsync()
    {
        _target = _direct.Options;
        return DisconnectAsync();
    }

    private Task DisconnectAsync()
    {
        lock (_connections)
        {
            return Task.WhenAll(_connections.ToArray().Select(static stream => stream.DisposeAsync().AsTask()));
        }
    }
}
