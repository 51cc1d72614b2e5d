using Netcd.Client.Concurrency;
using Netcd.Protocol.Auth;
using Netcd.Rpc;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Client.Tests.Applications;

/// <summary>An application whose user may use only one prefix.</summary>
public sealed class LimitedUserTests : IAsyncLifetime
{
    private InMemoryEtcd _cluster = null!;
    private EtcdClient _root = null!;
    private EtcdClient _app = null!;
    private int _reports;

    public async Task InitializeAsync()
    {
        _cluster = await InMemoryEtcd.StartAsync(options: new() { RootPassword = "r" });
        _root = _cluster.CreateClient(new() { RequestTimeout = null });
        await _root.Auth.AddRoleAsync("app");
        await _root.Auth.GrantPermissionAsync("app", Permission.Types.Type.Readwrite, EtcdKeys.Prefix("app/"));
        await _root.Auth.AddUserAsync("app", "p");
        await _root.Auth.GrantRoleAsync("app", "app");
        _app = _cluster.CreateClient(new()
        {
            User = "app",
            Password = "p",
            RequestTimeout = null,
            OnBackgroundError = (_, _) => Interlocked.Increment(ref _reports),
        });
    }

    public async Task DisposeAsync()
    {
        await _app.DisposeAsync();
        await _root.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_mirror_is_stale_without_access_and_continues_when_it_returns(bool isUserDeleted)
    {
        await using EtcdMirror<string> mirror = await _app.MirrorAsync(EtcdKeys.Prefix("app/"));

        await (isUserDeleted ? _root.Auth.DeleteUserAsync("app") : (Task)_root.Auth.RevokeRoleAsync("app", "app"));
        await _root.PutAsync("app/k", "v");
        await Soon.TrueAsync(() => _reports > 0);
        Assert.Contains("app/", Assert.Single(_app.StaleMirrors));

        await (isUserDeleted ? _root.Auth.AddUserAsync("app", "p") : Task.CompletedTask);
        await _root.Auth.GrantRoleAsync("app", "app");

        await Soon.TrueAsync(() => mirror.Completion.IsCompleted || _app.StaleMirrors.Count == 0);
        Assert.Equal(("v", 1), (mirror.GetValueOrDefault("app/k"), _reports));
    }

    [Fact]
    public async Task A_lock_that_is_released_without_access_is_freed_when_access_returns()
    {
        await using IEtcdSession session = await _app.OpenSessionAsync(TimeSpan.FromMinutes(10));
        await _app.Leases.KeepAliveOnceAsync(session.LeaseId);
        HeldLock held = await session.LockAsync("app/lock");

        await _root.Auth.RevokeRoleAsync("app", "app");
        await held.DisposeAsync();
        await _root.Auth.GrantRoleAsync("app", "app");

        await using HeldLock next = await Soon.Async(_root.LockAsync("app/lock"));
        Assert.False(session.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_holder_notices_the_deletion_of_its_key_after_a_gap_in_its_access()
    {
        await using IEtcdSession session = await _app.OpenSessionAsync(TimeSpan.FromMinutes(10));
        await _app.Leases.KeepAliveOnceAsync(session.LeaseId);
        await using HeldLock held = await session.LockAsync("app/lock");
        await _root.Auth.RevokeRoleAsync("app", "app");
        CancellationToken lost = held.Lost;
        await Assert.ThrowsAnyAsync<EtcdException>(() => _app.WatchAsync("app/k"));
        await _root.Auth.GrantRoleAsync("app", "app");

        await _root.DeleteAsync(held.Key);

        await Soon.TrueAsync(() => lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_denied_renewal_does_not_fail_the_renewal_of_another_lease()
    {
        long foreign = (await _root.Leases.GrantAsync(600)).ID;
        await _root.PutAsync("other/job", "", new PutOptions { LeaseId = foreign });
        long own = (await _app.Leases.GrantAsync(600)).ID;

        // Both wait for the stream to open.
        Task denied = _app.Leases.KeepAliveOnceAsync(foreign);
        Task allowed = _app.Leases.KeepAliveOnceAsync(own);

        Assert.Equal(RpcStatusCode.PermissionDenied, (await Assert.ThrowsAnyAsync<RpcException>(() => denied)).Code);
        await Soon.Async(allowed);
    }

    [Fact]
    public async Task A_denial_that_a_handler_throws_ends_the_mirror()
    {
        await using EtcdMirror<string> mirror = await _app.MirrorAsync(EtcdKeys.Prefix("app/"));
        mirror.Changed += static _ => throw new EtcdException("denied") { Code = RpcStatusCode.PermissionDenied };

        await _root.PutAsync("app/k", "v");

        await Assert.ThrowsAsync<EtcdException>(() => Soon.Async(mirror.Completion));
    }

    [Fact]
    public async Task An_atomic_update_keeps_a_lease_that_has_keys_of_other_users()
    {
        long lease = (await _root.Leases.GrantAsync(600)).ID;
        await _root.CommitAsync(new EtcdTransaction().Put("app/job", "new", lease).Put("other/job", "new", lease));

        await _app.AtomicallyAsync(static async scope =>
        {
            await scope.GetAsync("app/job");
            scope.Put("app/job", "done");
        });

        EtcdEntry job = (await _app.GetAsync("app/job"))!;
        Assert.Equal(("done", lease), (job.Value.ToString(), job.LeaseId));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(200)]
    public async Task An_atomic_update_runs_again_if_its_key_has_expired(int keysRead)
    {
        long lease = (await _root.Leases.GrantAsync(600)).ID;
        await _root.PutAsync("app/0", "new", new PutOptions { LeaseId = lease });

        await _app.AtomicallyAsync(async scope =>
        {
            for (int i = 1; i < keysRead; i++)
            {
                await scope.GetAsync($"app/{i}");
            }

            if (await scope.GetAsync("app/0") is not null)
            {
                await _root.Leases.RevokeAsync(lease);
            }

            scope.Put("app/0", "done");
        });

        Assert.Equal(0, (await _app.GetAsync("app/0"))!.LeaseId);
    }
}
