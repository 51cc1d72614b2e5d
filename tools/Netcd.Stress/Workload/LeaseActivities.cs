using Netcd.Client;
using Netcd.Client.Concurrency;
using Netcd.Client.Leases;
using Netcd.Stress.Servers;
using static Netcd.Stress.Workload.Activity;

namespace Netcd.Stress.Workload;

/// <summary>Uses leases, and the locks and elections that build on them.</summary>
internal sealed class LeaseActivities(Cluster cluster)
{
    // No lease of this length expires during a round.
    private const int LongTtl = 600;

    public Func<CancellationToken, Task>[] All =>
        [RevokeAsync, ListAttachedKeysAsync, LetExpireAsync, SessionLockAsync, LockAsync, ElectAsync];

    // A key or a lock of an interrupted activity stays until its lease ends, so these names never recur.
    private static string UniqueName() => $"/leased/{Guid.NewGuid()}";

    private async Task RevokeAsync(CancellationToken cancellation)
    {
        (EtcdClient client, string key) = (cluster.AnyClient, UniqueName());
        long lease = (await client.Leases.GrantAsync(LongTtl, cancellation: cancellation)).ID;
        await client.Kv.PutAsync(key, "", lease, cancellation);
        await cluster.AnyClient.Leases.KeepAliveOnceAsync(lease, cancellation);
        Task revoking = cluster.AnyClient.Leases.RevokeAsync(lease, cancellation);
        bool usesList = Random.Shared.Next(2) == 0;
        while (!revoking.IsFaulted && await ExistsAsync())
        {
            await Task.Delay(2, cancellation);
        }

        bool hasKey = !revoking.IsFaulted && await client.GetAsync(key, cancellation) is not null;
        await revoking;
        Check(!hasKey, "a key was read after its lease was gone");

        async Task<bool> ExistsAsync() => usesList
            ? (await client.Leases.ListAsync(cancellation)).Leases.Any(listed => listed.ID == lease)
            : (await client.Leases.TimeToLiveAsync(lease, cancellation: cancellation)).TTL >= 0;
    }

    private async Task ListAttachedKeysAsync(CancellationToken cancellation)
    {
        const int Keys = 20;
        EtcdClient client = cluster.AnyClient;
        await using LeaseHandle lease = await client.Leases.HoldAsync(LongTtl, cancellation);
        EtcdTransaction attach = Enumerable.Range(0, Keys)
            .Aggregate(new EtcdTransaction(), (it, _) => it.Put(UniqueName().PadRight(1000), "", lease.Id));
        await client.CommitAsync(attach, cancellation);
        await client.Leases.ListAsync(cancellation);
        int attached = (await client.Leases.TimeToLiveAsync(lease.Id, keys: true, cancellation)).Keys.Count;
        Check(attached == Keys, "a lease lacks some of its keys");
    }

    private async Task LetExpireAsync(CancellationToken cancellation)
    {
        TimeSpan ttl = TimeSpan.FromSeconds(10);
        await cluster.Client.PutAsync(UniqueName(), "", new PutOptions { TimeToLive = ttl }, cancellation);
        await using EtcdRegistration entry = await cluster.Client.RegisterAsync(UniqueName(), "a", ttl, cancellation);
        await entry.UpdateAsync("b", cancellation);
    }

    private async Task SessionLockAsync(CancellationToken cancellation)
    {
        await using IEtcdSession session =
            await cluster.Client.OpenSessionAsync(TimeSpan.FromSeconds(LongTtl), cancellation);
        await using IEtcdSession other =
            await cluster.AnyClient.OpenSessionAsync(TimeSpan.FromSeconds(LongTtl), cancellation);
        string name = UniqueName();
        await ContendAsync(i => (i == 0 ? other : session).LockAsync(name, cancellation));
    }

    private Task LockAsync(CancellationToken cancellation)
    {
        string name = UniqueName();
        return ContendAsync(_ => cluster.AnyClient.Locks.AcquireAsync(name, LongTtl, cancellation));
    }

    private async Task ElectAsync(CancellationToken cancellation)
    {
        (EtcdClient client, string name) = (cluster.AnyClient, UniqueName());
        await using LeaseHandle lease = await client.Leases.HoldAsync(LongTtl, cancellation);
        await using Leadership leader = await client.Elections.CampaignAsync(name, "first", lease, cancellation);
        await leader.ProclaimAsync("second", cancellation);
        var observed = await cluster.AnyClient.Elections.ObserveAsync(name, cancellation).FirstAsync(cancellation);
        Check(leader.Key.Bytes == observed.Kvs[0].Key, "an observer saw another leader");
    }

    private static Task ContendAsync(Func<int, Task<HeldLock>> acquire)
    {
        int holders = 0;
        return Task.WhenAll(Enumerable.Range(0, 3).Select(async contender =>
        {
            await using HeldLock held = await acquire(contender);
            Check(Interlocked.Increment(ref holders) == 1, "a lock has two holders");
            await Task.Delay(5);
            Interlocked.Decrement(ref holders);
        }));
    }
}
