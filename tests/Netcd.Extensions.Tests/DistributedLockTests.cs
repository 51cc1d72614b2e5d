using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Extensions.DistributedLock;
using Netcd.Extensions.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

public sealed class DistributedLockTests(RunningMember member) : IClassFixture<RunningMember>
{
    [Fact]
    public async Task A_lock_excludes_others_here_and_elsewhere()
    {
        using IHost host = Hosts.Build(static services => services.AddEtcdClient().AddEtcdDistributedLocks(), null, ("ConnectionStrings:etcd", member.Url));
        IDistributedLockProvider here = host.Services.GetRequiredService<IDistributedLockProvider>();
        await using var elsewhere = new EtcdDistributedLockProvider(member.Client);

        await using (IDistributedSynchronizationHandle held = await here.AcquireLockAsync("excludes"))
        {
            Assert.Null(await here.TryAcquireLockAsync("excludes"));
            Assert.Null(elsewhere.TryAcquireLock("excludes", TimeSpan.FromMilliseconds(50)));
            Assert.Contains("\"excludes\"", (await Assert.ThrowsAsync<TimeoutException>(async () => await elsewhere.AcquireLockAsync("excludes", TimeSpan.Zero))).Message);
            Assert.False(held.HandleLostToken.IsCancellationRequested);

            ValueTask<IDistributedSynchronizationHandle> next = elsewhere.AcquireLockAsync("excludes");
            Assert.False(next.IsCompleted);
            await held.DisposeAsync();
            await (await Soon.Async(next.AsTask())).DisposeAsync();
        }

        using IDistributedSynchronizationHandle free = here.AcquireLock("excludes", TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task A_lost_lock_says_so_and_the_next_one_works()
    {
        var wire = new Wire(member.Url);
        await using var client = new EtcdClient(wire.Options with { RequestTimeout = TimeSpan.FromSeconds(20) });
        await using var locks = new EtcdDistributedLockProvider(client, TimeSpan.FromSeconds(3));
        await using IDistributedSynchronizationHandle held = await locks.AcquireLockAsync("lost");
        var lost = new TaskCompletionSource();
        using CancellationTokenRegistration listening = held.HandleLostToken.Register(lost.SetResult);

        wire.Cut();
        await Soon.Async(lost.Task);
        await using var others = new EtcdDistributedLockProvider(member.Client);
        await using (await others.AcquireLockAsync("lost", TimeSpan.FromSeconds(30)))
        {
            wire.Mend();
            Assert.Null(await locks.TryAcquireLockAsync("lost"));
        }

        await (await locks.AcquireLockAsync("lost", TimeSpan.FromSeconds(30))).DisposeAsync();
    }

    [Fact]
    public async Task Who_waits_goes_on_waiting_after_a_loss()
    {
        var wire = new Wire(member.Url);
        await using var client = new EtcdClient(wire.Options with { RequestTimeout = TimeSpan.FromSeconds(20) });
        await using var waiting = new EtcdDistributedLockProvider(client, TimeSpan.FromSeconds(3));
        await using var holding = new EtcdDistributedLockProvider(member.Client);
        IDistributedSynchronizationHandle held = await holding.AcquireLockAsync("waits");
        Task<IDistributedSynchronizationHandle> next = waiting.AcquireLockAsync("waits").AsTask();
        await Soon.TrueAsync(() => Queue() == 2);

        wire.Cut();
        await Soon.TrueAsync(() => Queue() == 1);
        wire.Mend();
        await Soon.TrueAsync(() => Queue() == 2);
        await held.DisposeAsync();
        await (await Soon.Async(next)).DisposeAsync();

        long Queue() => member.Client.CountAsync(EtcdKeys.Prefix("waits/")).GetAwaiter().GetResult();
    }
}
