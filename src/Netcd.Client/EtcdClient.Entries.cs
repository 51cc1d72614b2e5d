using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Netcd.Client.Concurrency;
using Netcd.Client.Connection;
using Netcd.Client.Kv;
using Netcd.Client.Watch;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client;

// The calls of IEtcdClient, on top of those of the protocol.
public sealed partial class EtcdClient : IEtcdClient
{
    /// <inheritdoc/>
    public EtcdConnectionState ConnectionState => _shared.Calls.State;

    /// <inheritdoc/>
    public event Action<EtcdConnectionState>? ConnectionStateChanged
    {
        add => _monitor.Add(value);
        remove => _monitor.Remove(value);
    }

    /// <inheritdoc/>
    public async Task<EtcdEntry?> GetAsync(EtcdBytes key, ReadOptions options = default, CancellationToken cancellation = default)
    {
        RangeResponse found = await Tell(Kv.GetAsync(ToRequest(key, options), cancellation)).ConfigureAwait(false);
        return found.Kvs.Count > 0 ? EtcdEntry.Of(found.Kvs[0]) : null;
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<EtcdEntry> ListAsync(KeyRange range, ReadOptions options = default, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        // Where each member may answer as it likes, the next page could come from one that does not have the revision of the first.
        int pageSize = options.AllowStale ? int.MaxValue : 1000;
        IAsyncEnumerator<RangeResponse> pages = Kv.PagesAsync(ToRequest(range, options), pageSize, cancellation).GetAsyncEnumerator(cancellation);
        await using ConfiguredAsyncDisposable end = pages.ConfigureAwait(false);
        while (await Tell(pages.MoveNextAsync().AsTask()).ConfigureAwait(false))
        {
            foreach (Protocol.Mvcc.KeyValue pair in pages.Current.Kvs)
            {
                yield return EtcdEntry.Of(pair);
            }
        }
    }

    /// <inheritdoc cref="EtcdKeys.StringIsOneKey"/>
    [Obsolete(EtcdKeys.StringIsOneKey), EditorBrowsable(EditorBrowsableState.Never)]
    public IAsyncEnumerable<EtcdEntry> ListAsync(
        string key, ReadOptions options = default, CancellationToken cancellation = default) =>
        ListAsync(KeyRange.One(key), options, cancellation);

    /// <inheritdoc cref="EtcdKeys.StringIsOneKey"/>
    [Obsolete(EtcdKeys.StringIsOneKey), EditorBrowsable(EditorBrowsableState.Never)]
    public Task<long> CountAsync(
        string key, ReadOptions options = default, CancellationToken cancellation = default) =>
        CountAsync(KeyRange.One(key), options, cancellation);

    /// <inheritdoc/>
    public async Task<long> CountAsync(KeyRange range, ReadOptions options = default, CancellationToken cancellation = default)
    {
        RangeRequest request = ToRequest(range, options);
        request.CountOnly = true;
        return (await Tell(Kv.GetAsync(request, cancellation)).ConfigureAwait(false)).Count;
    }

    /// <inheritdoc/>
    public async Task<long> PutAsync(EtcdBytes key, EtcdBytes value, PutOptions options = default, CancellationToken cancellation = default)
    {
        long lease = options.LeaseId;
        if (options.TimeToLive != TimeSpan.Zero)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(options.TimeToLive, TimeSpan.FromSeconds(1));
            ArgumentOutOfRangeException.ThrowIfNotEqual(lease, 0);
            lease = (await Tell(Leases.GrantAsync((long)Math.Ceiling(options.TimeToLive.TotalSeconds), cancellation: cancellation)).ConfigureAwait(false)).ID;
        }

        PutResponse written;
        try
        {
            written = await Tell(Kv.PutAsync(key, value, lease, cancellation)).ConfigureAwait(false);
        }
        catch (EtcdException e) when (lease != options.LeaseId && !e.MayHaveHappened
            && e.Code is not (RpcStatusCode.Unavailable or RpcStatusCode.DeadlineExceeded))
        {
            // etcd stores the put that fills its database although it refuses it, so the lease may have the key.
            await Leases.RevokeIfUnusedAsync(lease, cancellation).ConfigureAwait(false);
            throw;
        }

        if (lease != options.LeaseId && _keyLeases.Exchange(Options.Namespace.Append(key), lease) is not 0 and var old)
        {
            await Leases.RevokeIfUnusedAsync(old, cancellation).ConfigureAwait(false);
        }

        return written.Header.Revision;
    }

    /// <inheritdoc/>
    public async Task<long> DeleteAsync(KeyRange range, CancellationToken cancellation = default) =>
        (await Tell(Kv.DeleteAsync(range, cancellation: cancellation)).ConfigureAwait(false)).Deleted;

    /// <inheritdoc/>
    public async Task<EtcdTransactionResult> CommitAsync(EtcdTransaction transaction, CancellationToken cancellation = default)
    {
        foreach (RequestOp operation in transaction.Request.Success.Concat(transaction.Request.Failure))
        {
            _keys.RefuseEmptyPrefix(operation.RequestDeleteRange?.Key);
        }

        transaction.IsCommitted = true;
        TxnResponse done = await Tell(Kv.TxnAsync(transaction.Request, cancellation)).ConfigureAwait(false);
        EtcdEntry[][] reads = [.. done.Responses.Where(static answer => answer.ResponseRange is not null).Select(static answer => answer.ResponseRange.Kvs.Select(EtcdEntry.Of).ToArray())];
        return new EtcdTransactionResult(done.Succeeded, done.Header.Revision, [.. reads.SelectMany(static read => read)]) { Reads = reads };
    }

    /// <inheritdoc/>
    public async Task<EtcdWatch> WatchAsync(KeyRange range, WatchOptions options = default, CancellationToken cancellation = default)
    {
        var request = new WatchCreateRequest { Key = range.Start, RangeEnd = range.End, StartRevision = options.FromRevision, PrevKv = options.WithPrevious };
        var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var progress = new WatchProgress();
        var reader = new ChangeReader(
            WatchContinuity.WatchAsync(this, request, progress, options.FeedsMirror, stop.Token), stop);
        long revision = await reader.StartAsync(Options.RequestTimeout ?? Timeout.InfiniteTimeSpan, Options.Clock, () => _shared.Watches.LastFailure).ConfigureAwait(false);
        if (options.FeedsMirror)
        {
            try
            {
                // The member that serves the watch may lag behind writes that have already returned.
                RangeRequest now = WatchContinuity.RevisionRequest(range.Start);
                revision = (await Tell(Kv.GetAsync(now, cancellation)).ConfigureAwait(false)).Header.Revision;
            }
            catch
            {
                await reader.DisposeAsync().ConfigureAwait(false);
                throw;
            }
        }

        return new EtcdWatch(
            reader.ReadAsync(), options.FromRevision > 0 ? options.FromRevision : revision + 1, reader.DisposeAsync)
        {
            Contact = progress.LastContact,
        };
    }

    /// <inheritdoc/>
    public async Task<IEtcdSession> OpenSessionAsync(TimeSpan timeToLive, CancellationToken cancellation = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeToLive, TimeSpan.FromSeconds(1));
        return new EtcdSession(this, await Tell(Leases.HoldAsync((long)Math.Ceiling(timeToLive.TotalSeconds), cancellation)).ConfigureAwait(false));
    }

    /// <summary>Reads until a member responds. Background checks use this, because they outlast outages.</summary>
    /// <exception cref="RpcException">The cluster refused the request.</exception>
    internal Task<RangeResponse> ReadUntilAnsweredAsync(RangeRequest request, CancellationToken cancellation) =>
        UntilAnsweredAsync(() => Kv.GetAsync(request, cancellation), cancellation);

    /// <summary>Repeats a read until it succeeds or is refused.</summary>
    internal async Task<T> UntilAnsweredAsync<T>(Func<Task<T>> read, CancellationToken cancellation)
    {
        var pause = new Backoff(Options.Clock);
        while (true)
        {
            try
            {
                return await read().ConfigureAwait(false);
            }
            catch (RpcException e) when (!_shared.Calls.IsFinal(e))
            {
                await _shared.Calls.Lifetime.DelayAsync(pause.Next(), cancellation).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The result of a call, whose failure becomes an <see cref="EtcdException"/>.</summary>
    internal static async Task<T> Tell<T>(Task<T> call)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (Exception e) when (Translate(e) is { } failure)
        {
            throw failure;
        }
    }

    /// <summary>Returns the exception that an application gets for a failed call, or null if it is the same.</summary>
    internal static EtcdException? Translate(Exception e) => e switch
    {
        RpcException failure => EtcdException.Of(failure),

        // Certificates are loaded before the first connection. Network failures arrive as RpcException.
        IOException or CryptographicException => new($"The client's TLS settings cannot be used: {e.Message}", e)
        {
            Code = RpcStatusCode.FailedPrecondition,
        },
        _ => null,
    };

    private static RangeRequest ToRequest(KeyRange range, ReadOptions options) => new()
    {
        Key = range.Start,
        RangeEnd = range.End,
        Revision = options.Revision,
        Limit = options.Limit,
        KeysOnly = options.KeysOnly,
        Serializable = options.AllowStale,
    };
}
