using Google.Protobuf;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Api.Coordination;

/// <summary>
/// One call of Lock or Campaign. It wins only if the key that it queued with still exists, with the same create
/// revision, and no older key does.
/// </summary>
/// <remarks>
/// A call and its retry share one key, and the member of the first call may learn arbitrarily late that it was
/// abandoned. The key therefore belongs to the call that wrote it last, and that write is its claim. A call withdraws
/// the key only while its claim is the last write, and it wins only with such a claim. A call that claims a key at the
/// front of the queue never withdraws it, because another call may have won with it.
/// </remarks>
/// <param name="client">Makes the requests.</param>
/// <param name="winners">The member's recent winners.</param>
/// <param name="clock">The clock for the pauses between attempts.</param>
/// <param name="queue">The queue to wait in.</param>
/// <param name="lease">The caller's lease.</param>
/// <param name="value">The value of a candidate, or null for a lock, which leaves the value alone.</param>
internal sealed class Contender(
    CoordinationClient client, RecentWinners winners, TimeProvider clock, ContenderQueue queue, long lease,
    ByteString? value)
{
    private const int MaxWithdrawals = 1000;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    private long _claim;

    /// <summary>The contender's key.</summary>
    public ByteString Key { get; } = queue.KeyOf(lease);

    /// <summary>The create revision of the key.</summary>
    public long CreateRevision { get; private set; }

    /// <summary>The revision at which the call created or found the key.</summary>
    public long QueuedAt { get; private set; }

    /// <summary>A revision at which the key was the oldest, or 0 if the call has not won.</summary>
    public long WonAt { get; private set; }

    /// <summary>Queues and waits. A call that fails or is canceled withdraws its key.</summary>
    /// <returns>True if the contender has won, and false if its key was deleted, usually with its lease.</returns>
    /// <exception cref="CoordinationException">A request failed.</exception>
    /// <exception cref="OperationCanceledException">The call is over.</exception>
    public async ValueTask<bool> WinAsync(CancellationToken cancellation)
    {
        try
        {
            await EnterAsync(cancellation);
            while (WonAt == 0)
            {
                try
                {
                    if (!await AdvanceAsync(cancellation))
                    {
                        return false;
                    }
                }
                catch (CoordinationException e) when (e.IsTransient || e.Error == EtcdError.Compacted
                    || (e.Error == EtcdError.AuthOldRevision && client.IsAlwaysCurrent))
                {
                    await Task.Delay(RetryPause, clock, cancellation);
                }
            }

            winners.Add(CreateRevision);
            return true;
        }
        catch (Exception e) when (_claim != 0 && e is CoordinationException or OperationCanceledException)
        {
            if (!await TryWithdrawAsync())
            {
                client.Tasks.Run("lock withdrawal", KeepWithdrawingAsync);
            }

            throw;
        }
    }

    private async ValueTask EnterAsync(CancellationToken cancellation)
    {
        var create = new PutRequest { Key = Key, Value = value ?? ByteString.Empty, Lease = lease };
        do
        {
            TxnResponse entered = await client.TxnAsync(new TxnRequest
            {
                Compare = { KeyCompare.IsAbsent(Key) },
                Success = { new RequestOp { RequestPut = create }, new RequestOp { RequestRange = queue.First() } },
                Failure = { new RequestOp { RequestRange = new RangeRequest { Key = Key } } },
            });
            QueuedAt = entered.Header.Revision;
            if (entered.Succeeded)
            {
                CreateRevision = _claim = QueuedAt;
                ThrowIfAbandoned(cancellation);
                WonAt = IsFirst(entered) ? QueuedAt : 0;
                return;
            }

            KeyValue own = entered.Responses[0].ResponseRange.Kvs[0];
            CreateRevision = own.CreateRevision;

            // The key may have won after the transaction, so only a later read can confirm the winner.
            if (winners.Contains(CreateRevision) && own.Lease == lease && (value is null || value == own.Value))
            {
                return;
            }
        }
        while (!await TryClaimAsync(value, cancellation));
    }

    /// <summary>Reads the queue, and either wins or waits for a change. Returns false if the key is gone.</summary>
    private async ValueTask<bool> AdvanceAsync(CancellationToken cancellation)
    {
        // No older key can appear, so reading the own key last shows that both conditions hold together.
        RangeResponse older = await client.RangeAsync(queue.LastBefore(CreateRevision));
        RangeResponse current = await client.RangeAsync(new RangeRequest { Key = Key });
        if (current.Kvs is not [var own] || own.CreateRevision != CreateRevision)
        {
            return false;
        }

        ThrowIfAbandoned(cancellation);
        bool isClaimed = own.ModRevision == _claim || winners.Contains(CreateRevision);
        if (own.Lease != lease || (older.Kvs.Count == 0 && !isClaimed))
        {
            return await TryClaimAsync(null, cancellation);
        }

        if (older.Kvs is not [var predecessor])
        {
            WonAt = current.Header.Revision;
            return true;
        }

        using KeyWatch watch = await client.WatchAsync(
            [
                new() { Key = Key, StartRevision = current.Header.Revision + 1 },
                new()
                {
                    Key = predecessor.Key,
                    StartRevision = older.Header.Revision + 1,
                    Filters = { WatchCreateRequest.Types.FilterType.Noput },
                },
            ],
            cancellation);
        _ = await watch.NextAsync() ?? throw new CoordinationException("lost watcher waiting for delete");
        return true;
    }

    /// <summary>Rewrites the key with the caller's lease. Returns false if the key is gone.</summary>
    private async ValueTask<bool> TryClaimAsync(ByteString? newValue, CancellationToken cancellation)
    {
        // A call that has waited in the socket of a frozen member must not take the key from its retry.
        ThrowIfAbandoned(cancellation);
        var put = new PutRequest
        {
            Key = Key,
            Value = newValue ?? ByteString.Empty,
            IgnoreValue = newValue is null,
            Lease = lease,
        };
        TxnResponse claimed = await client.TxnAsync(new TxnRequest
        {
            Compare = { KeyCompare.IsFrom(Key, CreateRevision) },
            Success = { new RequestOp { RequestPut = put }, new RequestOp { RequestRange = queue.First() } },
        });
        if (claimed.Succeeded)
        {
            _claim = claimed.Header.Revision;
            WonAt = IsFirst(claimed) ? _claim : 0;
        }

        return claimed.Succeeded;
    }

    private bool IsFirst(TxnResponse written) =>
        written.Responses[1].ResponseRange.Kvs[0].CreateRevision == CreateRevision;

    private void ThrowIfAbandoned(CancellationToken cancellation)
    {
        if (cancellation.IsCancellationRequested || client.IsAbandoned)
        {
            throw new OperationCanceledException(cancellation);
        }
    }

    /// <summary>A member that is cut off withdraws the key when it is back, because the lease may live on.</summary>
    private async Task KeepWithdrawingAsync(CancellationToken stopping)
    {
        int attempts = 0;
        do
        {
            await Task.Delay(RetryPause * ++attempts, clock, stopping);
        }
        while (!await TryWithdrawAsync() && attempts < MaxWithdrawals);
    }

    /// <summary>Returns false if another attempt is needed. After a lasting failure, the lease ends the key.</summary>
    private async ValueTask<bool> TryWithdrawAsync()
    {
        try
        {
            await client.ForCleanup().DeleteIfAsync(KeyCompare.IsUnchangedSince(Key, _claim));
            return true;
        }
        catch (Exception e) when (e is CoordinationException or ObjectDisposedException)
        {
            return e is not CoordinationException { IsTransient: true };
        }
    }
}
