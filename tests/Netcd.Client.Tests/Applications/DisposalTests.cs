using System.Collections.Concurrent;
using Netcd.Client.Concurrency;
using Netcd.Client.Connection;
using Netcd.Client.Leases;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Client.Tests.Applications;

/// <summary>The client's clock stands still in these tests, so only disposal can end anything.</summary>
public sealed class DisposalTests
{
    private readonly StoppedClock _clock = new();

    private EtcdClientOptions Options =>
        new() { Clock = _clock, RequestTimeout = null, DialTimeout = TimeSpan.FromMinutes(1) };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Disposing_the_client_ends_everything_that_it_created(bool isMemberDown)
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync();
        EtcdClient client = etcd.CreateClient(Options with { SyncInterval = TimeSpan.FromHours(1) });
        client.ConnectionStateChanged += static _ => { };
        Resources all = await Resources.OpenAsync(client.WithToken(""));
        Task[] waits =
        [
            all.Watch.ToListAsync().AsTask(), all.Mirror.Completion, all.Stream.ReadAsync().AsTask(),
            all.Session.LockAsync("lock"), client.LockAsync("lock"),
            client.Leases.KeepAliveAsync(all.Lease.Id).ToListAsync().AsTask(),
            .. new[] { all.Session.Lost, all.Lock.Lost, all.Leadership.Lost, all.Lease.Lost }
                .Select(static lost => Task.Delay(Timeout.Infinite, lost)),
        ];
        await (isMemberDown ? etcd.Members[0].KillAsync() : client.GetAsync("key"));

        client.Dispose();

        await Soon.TrueAsync(
            () => waits.All(static wait => wait.Exception is not null || wait.IsCanceled),
            () => string.Join(", ", waits.Select(static wait => wait.Status)));
        await Soon.TrueAsync(() => _clock.Timers.IsEmpty);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => client.GetAsync("key"));
        await Soon.Async(all.DisposeTwiceAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Asynchronous_disposal_releases_locks_if_the_cluster_is_reachable(bool isMemberDown)
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient other = etcd.CreateClient();
        EtcdClient client = etcd.CreateClient(Options);
        Resources all = await Resources.OpenAsync(client.WithToken(""));
        await (isMemberDown ? etcd.Members[0].KillAsync() : Task.CompletedTask);

        await Soon.Async(client.DisposeAsync().AsTask());

        await Soon.TrueAsync(() => all.Lock.Lost.IsCancellationRequested && _clock.Timers.IsEmpty);
        await (isMemberDown ? etcd.Members[0].RestartAsync() : Task.CompletedTask);
        Assert.Equal(isMemberDown ? 1 : 0, await other.CountAsync(EtcdKeys.Prefix("lock/")));
        await Soon.Async(all.DisposeTwiceAsync());
    }

    [Fact]
    public async Task Every_disposable_type_ends_its_own_timers_and_leases()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient client = etcd.CreateClient(Options);
        Resources all = await Resources.OpenAsync(client);
        Assert.NotEmpty(_clock.Timers);

        await Soon.Async(all.DisposeTwiceAsync());

        await Soon.TrueAsync(() => _clock.Timers.IsEmpty);
        Assert.Empty((await client.Leases.ListAsync()).Leases);
        Assert.Empty(typeof(EtcdClient).Assembly.ExportedTypes
            .Where(static t => t.IsAssignableTo(typeof(IAsyncDisposable)) || t.IsAssignableTo(typeof(IDisposable)))
            .Select(static type => type.Name)
            .Except(typeof(Resources).GetProperties().Select(static property => property.PropertyType.Name))
            .Except([nameof(EtcdClient), nameof(IEtcdClient)]));
    }

    private sealed record Resources(
        IEtcdSession Session, HeldLock Lock, Leadership Leadership, LeaseHandle Lease, EtcdWatch Watch,
        EtcdMirror<string> Mirror, EtcdRegistration Registration, RawStream Stream)
    {
        public static async Task<Resources> OpenAsync(EtcdClient client)
        {
            IEtcdSession session = await client.OpenSessionAsync(TimeSpan.FromHours(1));
            return new(
                session, await session.LockAsync("lock"), await session.CampaignAsync("election"),
                await client.Leases.HoldAsync(3600), await client.WatchAsync("key"),
                await client.MirrorAsync(EtcdKeys.Prefix("key")),
                await client.RegisterAsync("instance", "here", TimeSpan.FromHours(1)),
                await client.Raw.OpenAsync("/etcdserverpb.Watch/Watch", needsLeader: false));
        }

        public async Task DisposeTwiceAsync()
        {
            IAsyncDisposable[] all = [Lock, Leadership, Session, Lease, Watch, Mirror, Registration, Stream];
            foreach (IAsyncDisposable resource in all.Concat(all))
            {
                await resource.DisposeAsync();
            }
        }
    }

    private sealed class StoppedClock : TimeProvider
    {
        public ConcurrentDictionary<ITimer, TimeSpan> Timers { get; } = new();

        public override long GetTimestamp() => 1;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = new StoppedTimer(this);
            Timers[timer] = dueTime;
            return timer;
        }
    }

    private sealed class StoppedTimer(StoppedClock clock) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose() => clock.Timers.TryRemove(this, out _);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
