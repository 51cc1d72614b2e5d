using System.Runtime.CompilerServices;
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

    [Theory]
    [InlineData(-2)]
    [InlineData(int.MaxValue)]
    public void An_invalid_timeout_is_thrown_by_the_call_itself(int seconds)
    {
        using var locks = new EtcdDistributedLockProvider(member.Client);
        IDistributedLock one = locks.CreateLock("arguments");
        TimeSpan timeout = TimeSpan.FromSeconds(seconds);
        Assert.Throws<ArgumentOutOfRangeException>(() => { _ = one.AcquireAsync(timeout).AsTask(); });
        Assert.Throws<ArgumentOutOfRangeException>(() => { _ = one.TryAcquireAsync(timeout).AsTask(); });
    }

    [Fact]
    public async Task A_handle_has_a_growing_fencing_token_and_no_loss_token_after_disposal()
    {
        await using var locks = new EtcdDistributedLockProvider(member.Client);
        var first = (EtcdDistributedLockHandle)await locks.AcquireLockAsync("fenced");
        await first.DisposeAsync();
        await using var second = (EtcdDistributedLockHandle)await locks.AcquireLockAsync("fenced");

        Assert.Throws<ObjectDisposedException>(() => first.HandleLostToken);
        Assert.True(second.FencingToken > first.FencingToken);
        Assert.Equal(second.FencingToken, (await member.Client.GetAsync(second.Key))?.CreateRevision);
    }

    [Fact]
    public async Task An_abandoned_handle_releases_its_lock()
    {
        await using var locks = new EtcdDistributedLockProvider(member.Client);
        await Task.Run(Abandon);

        await Soon.TrueAsync(() =>
        {
            GC.Collect();
            using IDistributedSynchronizationHandle? next = locks.TryAcquireLock("abandoned", TimeSpan.FromSeconds(1));
            return next is not null;
        });

        [MethodImpl(MethodImplOptions.NoInlining)]
        void Abandon() => locks.AcquireLock("abandoned");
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

    [Fact]
    public async Task A_revoked_session_is_replaced_before_its_next_renewal()
    {
        await using var locks = new EtcdDistributedLockProvider(member.Client, TimeSpan.FromHours(1));
        await using var first = (EtcdDistributedLockHandle)await locks.AcquireLockAsync("revoked");
        await member.Client.Leases.RevokeAsync((await member.Client.GetAsync(first.Key))!.LeaseId);

        await using IDistributedSynchronizationHandle? other = await locks.TryAcquireLockAsync("after-revocation");

        Assert.NotNull(other);
        Assert.True(first.HandleLostToken.IsCancellationRequested);
    }
}
