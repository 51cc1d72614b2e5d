using Netcd.Client.Concurrency;
using Netcd.Client.Kv;
using Netcd.Protocol.Rpc;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Client.Tests.Applications;

public sealed class ContenderTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly KeyRange Queue = EtcdKeys.Prefix("job/");

    private readonly ManualTimeProvider _clock = new();
    private InMemoryEtcd _cluster = null!;
    private EtcdClient _etcd = null!;
    private int _failures;

    public async Task InitializeAsync()
    {
        _cluster = await InMemoryEtcd.StartAsync(clock: _clock);
        _etcd = _cluster.CreateClient(
            new() { RequestTimeout = TimeSpan.FromMinutes(1), OnFailure = (_, _) => _failures++ });
    }

    public async Task DisposeAsync()
    {
        await _etcd.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_holder_that_writes_to_its_key_keeps_the_lock_and_leaves_no_key()
    {
        HeldLock held = await _etcd.Locks.AcquireAsync("job", ttl: 3600);
        await _etcd.PutAsync(held.Key, "host-1");

        Assert.Null(await _etcd.TryLockAsync("job"));
        await held.DisposeAsync();
        Assert.Equal(0, await _etcd.CountAsync(Queue));
    }

    [Theory]
    [InlineData("job/4660", 0x1234)]
    [InlineData("job/4660", 0)]
    [InlineData("job/1234", 0)]
    [InlineData("job/1234", 7)]
    public async Task A_key_that_is_named_after_a_lease_leads_until_that_lease_ends(string key, long attachedTo)
    {
        await _etcd.Leases.GrantAsync(3600, 0x1234);
        await _etcd.Leases.GrantAsync(3600, 7);
        await _etcd.PutAsync("job/42", "data");
        await _etcd.Kv.PutAsync(key, "first", attachedTo);
        await using IEtcdSession session = await _etcd.OpenSessionAsync(Hour);
        Task<Leadership> next = session.CampaignAsync("job", "second");
        await using IAsyncEnumerator<RangeResponse> leaders = _etcd.Elections.ObserveAsync("job").GetAsyncEnumerator();
        await Soon.Async(leaders.MoveNextAsync().AsTask());
        Assert.Equal("first", leaders.Current.Kvs[0].Value.ToStringUtf8());
        Assert.False(next.IsCompleted);

        await _etcd.Leases.RevokeAsync(0x1234);

        await Soon.Async(next);
        await Soon.Async(leaders.MoveNextAsync().AsTask());
        Assert.Equal("second", leaders.Current.Kvs[0].Value.ToStringUtf8());
    }

    [Fact]
    public async Task Waiters_learn_of_a_revocation_before_the_next_renewal()
    {
        await using HeldLock held = await _etcd.Locks.AcquireAsync("job", ttl: 3600);
        await using IEtcdSession session = await _etcd.OpenSessionAsync(Hour);
        Task queued = await QueueAsync(session);
        Task local = session.LockAsync("job");

        await _etcd.Leases.RevokeAsync(session.LeaseId);

        await Assert.ThrowsAsync<LeaseLostException>(() => Soon.Async(queued));
        await Assert.ThrowsAsync<LeaseLostException>(() => Soon.Async(local));
        Assert.True(session.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_waiter_keeps_its_place_through_failed_reads()
    {
        HeldLock held = await _etcd.Locks.AcquireAsync("job", ttl: 36_000);
        await using IEtcdSession session = await _etcd.OpenSessionAsync(5 * Hour);
        Task waiting = await QueueAsync(session);

        // A waiter reads the queue again after half of its TTL. If that timer began later, the lease would end first.
        await Soon.TrueAsync(() => _clock.HasTimer(2.5 * Hour));
        await _cluster.Members[0].StopAsync();

        _clock.Advance(2.5 * Hour);
        await AdvanceUntilAsync(() => _failures > 2 || waiting.IsCompleted);
        await _cluster.Members[0].RestartAsync();
        await held.DisposeAsync();

        await Soon.Async(waiting);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_lease_that_was_disposed_in_an_outage_is_revoked_afterward(bool isLost)
    {
        IEtcdSession session = await _etcd.OpenSessionAsync(5 * Hour);
        await session.LockAsync("job");
        await _cluster.Members[0].StopAsync();
        _clock.Advance(isLost ? 5 * Hour : TimeSpan.Zero);
        await AdvanceUntilAsync(() => session.Lost.IsCancellationRequested == isLost);
        Task disposal = session.DisposeAsync().AsTask();
        await AdvanceUntilAsync(() => disposal.IsCompleted);

        await _cluster.Members[0].RestartAsync();

        await Soon.Async(_etcd.LockAsync("job"));
    }

    private Task AdvanceUntilAsync(Func<bool> condition) => Soon.TrueAsync(() =>
    {
        _clock.Advance(TimeSpan.FromSeconds(5));
        return condition();
    });

    /// <summary>Starts to wait for the lock, and returns that wait once the session has queued.</summary>
    private async Task<Task> QueueAsync(IEtcdSession session)
    {
        await using EtcdWatch queue = await _etcd.WatchAsync(Queue);
        Task waiting = session.LockAsync("job");
        await Soon.Async(queue.FirstAsync().AsTask());
        await _etcd.PutAsync("later", "");
        return waiting;
    }
}
