using System.Runtime.CompilerServices;
using Netcd.Client.Connection;
using Netcd.Client.Kv;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Leases;

/// <summary>The Lease service. Thread-safe. A canceled call throws <see cref="OperationCanceledException"/>.</summary>
public sealed class LeaseClient
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly CallRunner _calls;
    private readonly RenewalStream _renewals;
    private readonly KeyNamespace _keys;

    internal LeaseClient(CallRunner calls, RenewalStream renewals, KeyNamespace keys) => (_calls, _renewals, _keys) = (calls, renewals, keys);

    /// <summary>Canceled when the client is disposed.</summary>
    internal CancellationToken Closed => _calls.Lifetime.Ended;

    /// <inheritdoc cref="ClientLifetime.IsEnding"/>
    internal bool IsClosing => _calls.Lifetime.IsEnding;

    /// <summary>Creates a lease without renewing it.</summary>
    /// <param name="ttl">The time to live in seconds. The server may grant more.</param>
    /// <param name="id">The lease's ID, or 0 to let the server choose.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="RpcException">The call failed.</exception>
    public Task<LeaseGrantResponse> GrantAsync(long ttl, long id = 0, CancellationToken cancellation = default) =>
        // One that nobody knows of, because its answer was lost, ends by itself.
        _calls.CallAsync("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { TTL = ttl, ID = id }, LeaseGrantResponse.Parser, id == 0 ? Repeat.IfLate : Repeat.IfUnsent, cancellation);

    /// <summary>Creates a lease and keeps it alive until the handle is disposed, which revokes it.</summary>
    /// <param name="ttl">
    /// The time to live in seconds, which is how long the lease survives a lost connection or this process.
    /// </param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="RpcException">The call failed.</exception>
    /// <example>
    /// <code>
    /// await using LeaseHandle lease = await client.Leases.HoldAsync(10);
    /// await client.Kv.PutAsync("workers/7", "here", lease.Id);
    /// await WorkAsync(lease.Lost); // a token that is cancelled when the lease is lost
    /// </code>
    /// </example>
    public async Task<LeaseHandle> HoldAsync(long ttl, CancellationToken cancellation = default)
    {
        long asked = _calls.Clock.GetTimestamp();
        LeaseGrantResponse granted = await GrantAsync(ttl, 0, cancellation).ConfigureAwait(false);
        var lease = new LeaseHandle(this, _renewals, granted, asked, _calls.Clock);
        if (!_calls.Lifetime.TryHold(lease))
        {
            await lease.DisposeAsync().ConfigureAwait(false);
            throw new ObjectDisposedException(typeof(EtcdClient).FullName);
        }

        lease.Lost.Register(() => _calls.Lifetime.Forget(lease));
        return lease;
    }

    /// <summary>Revokes a lease and deletes its keys.</summary>
    /// <exception cref="RpcException">The call failed.</exception>
    public Task<LeaseRevokeResponse> RevokeAsync(long id, CancellationToken cancellation = default) =>
        _calls.CallAsync("/etcdserverpb.Lease/LeaseRevoke", new LeaseRevokeRequest { ID = id }, LeaseRevokeResponse.Parser, Repeat.IfUnsent, cancellation);

    /// <summary>Ends a lease that may have ended already.</summary>
    /// <exception cref="RpcException">It failed, or the lease does not exist.</exception>
    internal Task EndAsync(long id) =>
        _calls.CallAsync("/etcdserverpb.Lease/LeaseRevoke", new LeaseRevokeRequest { ID = id }, LeaseRevokeResponse.Parser, Repeat.IfLate, CancellationToken.None);

    /// <summary>Returns whether a lease exists.</summary>
    internal async Task<bool> ExistsAsync(long id, CancellationToken cancellation) =>
        await TimeToLiveAsync(id, keys: false, cancellation).ConfigureAwait(false) is { TTL: >= 0 }
            or { GrantedTTL: > 0 };

    /// <summary>
    /// Runs a cleanup that is safe to repeat. The task completes after the first attempt, and never fails. During an
    /// outage, further attempts follow in the background until the client is disposed.
    /// </summary>
    /// <param name="cleanup">The cleanup.</param>
    /// <param name="lease">A lease for whose lifetime a denied cleanup is retried too, or null.</param>
    internal async Task CleanUpAsync(Func<Task> cleanup, LeaseHandle? lease = null)
    {
        if (!await TryAsync().ConfigureAwait(false))
        {
            _ = RetryAsync();
        }

        async Task RetryAsync()
        {
            var pause = new Backoff(_calls.Clock);
            do
            {
                await pause.WaitAsync(Closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            while (!Closed.IsCancellationRequested && !await TryAsync().ConfigureAwait(false));
        }

        async Task<bool> TryAsync()
        {
            try
            {
                await cleanup().ConfigureAwait(false);
                return true;
            }
            catch (Exception e) when (
                e is RpcException or OperationCanceledException or ObjectDisposedException or IOException)
            {
                if (e is not RpcException failure)
                {
                    return true;
                }

                bool isLeaseAlive = lease is { Lost.IsCancellationRequested: false };
                bool awaitsAccess = isLeaseAlive && CallReport.IsDenial(failure.Code);
                return !awaitsAccess && _calls.IsFinal(failure);
            }
        }
    }

    /// <summary>Revokes a lease if it has no keys in any namespace. After a failure, it is left to expire.</summary>
    internal async Task RevokeIfUnusedAsync(long id, CancellationToken cancellation)
    {
        try
        {
            var unfiltered = new LeaseClient(_calls, _renewals, new KeyNamespace(default));
            if (await unfiltered.TimeToLiveAsync(id, keys: true, cancellation).ConfigureAwait(false)
                is { TTL: > 1, Keys.Count: 0 })
            {
                await RevokeAsync(id, cancellation).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // The caller must report the outcome of its write, and not that of this cleanup.
        }
    }

    /// <summary>Returns the remaining time to live of a lease, which is -1 if the lease does not exist.</summary>
    /// <param name="id">The lease's ID.</param>
    /// <param name="keys">Whether to return the keys that are attached to the lease.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="RpcException">The call failed.</exception>
    public Task<LeaseTimeToLiveResponse> TimeToLiveAsync(long id, bool keys = false, CancellationToken cancellation = default) =>
        _keys.ShowAsync(
            _calls.CallAsync("/etcdserverpb.Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = id, Keys = keys }, LeaseTimeToLiveResponse.Parser, Repeat.IfUnavailable, cancellation),
            static (names, r) => names.Show(r));

    /// <summary>Lists all leases.</summary>
    /// <exception cref="RpcException">The call failed.</exception>
    public Task<LeaseLeasesResponse> ListAsync(CancellationToken cancellation = default) =>
        _calls.CallAsync("/etcdserverpb.Lease/LeaseLeases", new LeaseLeasesRequest(), LeaseLeasesResponse.Parser, Repeat.IfUnavailable, cancellation);

    /// <summary>Renews a lease once. The response has a TTL of 0 if the lease does not exist.</summary>
    /// <exception cref="RpcException">The call failed.</exception>
    public async Task<LeaseKeepAliveResponse> KeepAliveOnceAsync(long id, CancellationToken cancellation = default)
    {
        using IDisposable usage = _renewals.Use();
        return await _renewals.RenewAsync(id, Patience, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Renews a lease after each third of its time to live, also across failures of connections and members.
    /// </summary>
    /// <returns>The response to each renewal. The sequence ends when the lease no longer exists.</returns>
    /// <exception cref="RpcException">The stream failed permanently.</exception>
    public async IAsyncEnumerable<LeaseKeepAliveResponse> KeepAliveAsync(long id, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        using IDisposable usage = _renewals.Use();
        while (await _renewals.RenewAsync(id, Patience, cancellation).ConfigureAwait(false) is { TTL: > 0 } response)
        {
            yield return response;
            TimeSpan pause = Timeouts.Clamp(TimeSpan.FromSeconds(response.TTL / 3.0));
            await _calls.Lifetime.DelayAsync(pause, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps the stream of renewals open between single renewals, until the result is disposed.</summary>
    internal IDisposable HoldRenewalStream() => _renewals.Use();
}
