using Netcd.Client.Connection;
using Netcd.Client.Kv;
using Netcd.Client.Leases;
using Netcd.Client.Watch;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Concurrency;

/// <summary>
/// An entry in the queue for a lock or an election. It is the key <c>PREFIX/LEASE</c>, and its create revision is its
/// position. etcd's client uses the same layout, so both kinds of clients wait in one queue. An entry wins
/// only if its key still exists, with the same create revision, and no older contender's key does.
/// </summary>
internal sealed class QueueEntry
{
    private static readonly TimeSpan LongestFarewell = TimeSpan.FromSeconds(5);

    private readonly EtcdClient _client;
    private readonly EtcdBytes _prefix;
    private readonly LeaseHandle _lease;
    private readonly OwnershipMonitor _loss;

    private QueueEntry(EtcdClient client, EtcdBytes prefix, LeaseHandle lease, EtcdBytes key, long revision)
    {
        (_client, _prefix, _lease, Key, Revision) = (client, prefix, lease, key, revision);
        _loss = new OwnershipMonitor(client, lease, key, revision);
    }

    /// <summary>The key.</summary>
    public EtcdBytes Key { get; }

    /// <summary>Its create revision.</summary>
    public long Revision { get; }

    /// <summary>Revision of the cluster when the turn came.</summary>
    public long HeaderRevision { get; private set; }

    /// <summary>Whether nobody was in front when the place was taken.</summary>
    private bool IsFirst { get; init; }

    /// <summary>Queues up, or finds the place that this lease already has.</summary>
    public static async Task<QueueEntry> TakeAsync(
        EtcdClient client, EtcdBytes prefix, LeaseHandle lease, EtcdBytes value, CancellationToken cancellation)
    {
        EtcdBytes key = prefix.Append(lease.Id.ToString("x"));
        using IDisposable? turn = await lease.Places.Creation.EnterAsync(key, Timeout.InfiniteTimeSpan, cancellation).ConfigureAwait(false);
        bool isShared = lease.Places.Enter(key);
        long asked = client.Options.Clock.GetTimestamp();
        var place = new QueueEntry(client, prefix, lease, key, 0);
        try
        {
            place = await CreateAsync(place, value, isShared, cancellation).ConfigureAwait(false);
            lease.Places.Track(key, place.Revision, place.DeleteIfDetachedAsync);
            lease.Revisions.Note(place.Revision);
            lease.OnReconnected ??= earlier => OrphanedWaiterCleanup.DeleteRestoredAsync(client, lease, earlier);
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.NotFound)
        {
            lease.Places.Exit(key);
            await lease.MarkGoneAsync().ConfigureAwait(false);
            throw;
        }
        catch
        {
            // The key may be there all the same, or may yet come.
            OrphanedWaiterCleanup.Guard(client, key, lease);
            await place.LeaveAsync().ConfigureAwait(false);
            throw;
        }

        if (client.Options.Clock.GetElapsedTime(asked) > HedgedCalls.Delay)
        {
            OrphanedWaiterCleanup.Guard(client, key, lease);
        }

        return place;
    }

    private static async Task<QueueEntry> CreateAsync(
        QueueEntry wanted, EtcdBytes value, bool isShared, CancellationToken cancellation)
    {
        (EtcdClient client, EtcdBytes key, LeaseHandle lease) = (wanted._client, wanted.Key, wanted._lease);
        // Who is in front is asked along with it: where nobody is, the place costs one call.
        RequestOp first = FirstOf(wanted._prefix);
        TxnBuilder take = client.Kv.Txn().If(Condition.Missing(key)).Then(Operation.Put(key, value, lease.Id), first).Else(Operation.Get(key), first);
        while (true)
        {
            TxnResponse taken = await client.Kv.TxnAsync(take.Request, Repeat.IfLate, cancellation).ConfigureAwait(false);
            KeyValue? own = taken.Succeeded ? null : taken.Responses[0].ResponseRange.Kvs[0];
            var place = new QueueEntry(
                client, wanted._prefix, lease, key, own?.CreateRevision ?? taken.Header.Revision)
            {
                HeaderRevision = taken.Header.Revision,
                IsFirst = taken.Responses[1].ResponseRange.Kvs is [var holder] && holder.Key.Equals(key.Bytes),
            };
            if (own is null)
            {
                return place;
            }

            if (isShared)
            {
                return own.Value.Equals(value.Bytes) ? place : await place.WithValueAsync(value, cancellation).ConfigureAwait(false);
            }

            // Left by somebody whose farewell may still be under way: it would end this place too.
            await OrphanedWaiterCleanup.DeleteAsync(client, key, place.Revision, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Waits some time until nobody is in front. Otherwise the place is given up.</summary>
    /// <returns>Whether the turn came.</returns>
    /// <exception cref="LeaseLostException">The lease ended: the place is gone.</exception>
    public async Task<bool> WaitForTurnAsync(TimeSpan limit, CancellationToken cancellation)
    {
        try
        {
            if (limit == TimeSpan.Zero && !IsFirst && await LastInFrontAsync(cancellation).ConfigureAwait(false) is not null)
            {
                await LeaveAsync().ConfigureAwait(false);
                return false;
            }
        }
        catch
        {
            await LeaveAsync().ConfigureAwait(false);
            throw;
        }

        TimeSpan delay = limit > TimeSpan.Zero ? limit : Timeout.InfiniteTimeSpan;
        using var timer = new CancellationTokenSource(delay, _client.Options.Clock);
        using var inTime = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timer.Token);
        try
        {
            return await WaitForTurnAsync(inTime.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Waits until nobody is in front. If that fails, the place is given up.</summary>
    /// <returns>True.</returns>
    /// <exception cref="LeaseLostException">The lease ended: the place is gone.</exception>
    public async Task<bool> WaitForTurnAsync(CancellationToken cancellation)
    {
        if (IsFirst && !_lease.Lost.IsCancellationRequested)
        {
            return true;
        }

        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _lease.Lost);
        try
        {
            while (await _client.UntilAnsweredAsync(() => LastInFrontAsync(waiting.Token), waiting.Token)
                .ConfigureAwait(false) is { } other)
            {
                await WaitForChangeAsync(other.Kvs[0], other.Header.Revision, waiting.Token).ConfigureAwait(false);
                waiting.Token.ThrowIfCancellationRequested();
                _loss.Token.ThrowIfCancellationRequested();
            }

            await ConfirmAsync(waiting.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e)
        {
            await LeaveAsync().ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
            if (e is OperationCanceledException or LeaseLostException)
            {
                await _lease.VerifyAsync(cancellation).ConfigureAwait(false);
                throw new LeaseLostException();
            }

            throw;
        }
    }

    /// <summary>The won election.</summary>
    /// <param name="resign">Resigns.</param>
    public Leadership ToLeadership(Func<ValueTask> resign) =>
        new(Key, Revision, _loss.BeginHolding(), ChangeValueAsync, resign);

    /// <summary>The lock that was won.</summary>
    /// <param name="release">Releases it.</param>
    public HeldLock ToLock(Func<ValueTask> release) =>
        new(Key, Revision, _loss.BeginHolding(), release) { HeaderRevision = HeaderRevision };

    /// <summary>Changes the value of the key, if the place is still held.</summary>
    /// <exception cref="LeaseLostException">It is not.</exception>
    public async Task<ResponseHeader> ChangeValueAsync(EtcdBytes value, CancellationToken cancellation)
    {
        TxnResponse changed = await _client.Kv.Txn().If(StillHeld()).Then(Operation.Put(Key, value, _lease.Id)).CommitAsync(cancellation).ConfigureAwait(false);
        return changed.Succeeded ? changed.Header : throw new LeaseLostException();
    }

    /// <summary>Deletes the key. During an outage or without access, this continues in the background.</summary>
    public async Task LeaveAsync()
    {
        _loss.End();
        if (!_lease.Places.Exit(Key))
        {
            return;
        }

        // Renewals would keep the key forever. An entry without a revision may never have been permitted at all.
        Task deletion = _client.Leases.CleanUpAsync(DeleteAsync, Revision > 0 ? _lease : null);
        await deletion.WaitAsync(_lease.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_lease.IsAbandoned ? Task.CompletedTask : deletion).ConfigureAwait(false);
    }

    private async Task DeleteAsync()
    {
        // A release must not wait forever, even where other calls may.
        EtcdClient client = _client.Options.RequestTimeout is null ? _client.WithTimeout(LongestFarewell) : _client;
        long revision = Revision;
        if (revision == 0 && !_lease.Lost.IsCancellationRequested)
        {
            RangeResponse found = await client.Kv.GetAsync(Key, cancellation: _lease.Lost).ConfigureAwait(false);
            revision = found.Kvs.FirstOrDefault()?.CreateRevision ?? 0;
        }

        // Without a revision of its own, this entry may have read the key of the lease's next user.
        if (Revision > 0 || (revision > 0 && !_lease.Places.Has(Key)))
        {
            TxnResponse deleted =
                await OrphanedWaiterCleanup.DeleteAsync(client, Key, revision, default).ConfigureAwait(false);
            _lease.Revisions.Note(deleted.Header.Revision);
        }
    }

    private Task<TxnResponse> DeleteIfDetachedAsync()
    {
        Compare isDetached = Condition.Lease(Key, Compare.Types.CompareResult.NotEqual, _lease.Id);
        var request = new TxnRequest { Compare = { StillHeld(), isDetached }, Success = { Operation.Delete(Key) } };
        return _client.Kv.TxnAsync(request, Repeat.IfLate, CancellationToken.None);
    }

    private async Task<QueueEntry> WithValueAsync(EtcdBytes value, CancellationToken cancellation)
    {
        await ChangeValueAsync(value, cancellation).ConfigureAwait(false);
        return this;
    }

    private static RequestOp FirstOf(EtcdBytes prefix)
    {
        KeyRange all = KeyRange.Prefix(prefix);
        return Operation.Of(new RangeRequest
        {
            Key = all.Start,
            RangeEnd = all.End,
            SortTarget = RangeRequest.Types.SortTarget.Create,
            SortOrder = RangeRequest.Types.SortOrder.Ascend,
            Limit = 1,
            KeysOnly = true,
        });
    }

    private Compare StillHeld() => Condition.CreateRevision(Key, Compare.Types.CompareResult.Equal, Revision);

    private async Task<RangeResponse?> LastInFrontAsync(CancellationToken cancellation)
    {
        RangeResponse found = await WaiterKeys.FindLastBeforeAsync(_client, _prefix, Revision, cancellation)
            .ConfigureAwait(false);
        HeaderRevision = found.Header.Revision;
        return found.Kvs.Count > 0 ? found : null;
    }

    /// <summary>Waits until the predecessor may have left, this entry is lost, or the token is canceled.</summary>
    private async Task WaitForChangeAsync(KeyValue predecessor, long revision, CancellationToken cancellation)
    {
        // The wait is limited because a restore from a backup removes keys without an event.
        TimeSpan interval = WaiterKeys.IsAttached(predecessor, _prefix)
            ? Timeouts.Clamp(_lease.TimeToLive / 2)
            : WaiterKeys.DetachedInterval;
        using var timer = new CancellationTokenSource(interval, _client.Options.Clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timer.Token, _loss.Token);
        var request = new WatchCreateRequest { Key = predecessor.Key, StartRevision = revision + 1 };
        try
        {
            await foreach (WatchResponse batch in _client.Watch.WatchAsync(request, null, stop.Token)
                .ConfigureAwait(false))
            {
                if (batch.Events.Any(e => e.Type == Event.Types.EventType.Delete || e.Kv.Lease != predecessor.Lease))
                {
                    return;
                }
            }
        }
        catch (Exception e) when (e is WatchCompactedException or OperationCanceledException)
        {
            // The caller reads the queue again.
        }
    }

    /// <summary>The key may have gone with its lease while this place moved up.</summary>
    private async Task ConfirmAsync(CancellationToken cancellation)
    {
        RangeResponse own = await _client.ReadUntilAnsweredAsync(new RangeRequest { Key = Key }, cancellation)
            .ConfigureAwait(false);
        if (own.Kvs.Count == 0 || own.Kvs[0].CreateRevision != Revision)
        {
            throw new LeaseLostException();
        }
    }
}
