using Netcd.Core.State.Leases;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Applies key-value requests. Call it on the apply loop, inside a backend entry. Requests normally passed
/// <see cref="KvRequestChecks"/> before they were proposed. A logged request that would fail those checks is still
/// executed, the same way on every member.
/// </summary>
internal sealed partial class KvExecutor(MvccStore store, ILeaseAttachments leases)
{
    private const int PreviousPairField = 2;
    private const int DeletedField = 2;
    private const int PreviousPairsField = 3;

    /// <summary>The reads and changes of the current transaction, for the metrics.</summary>
    private int _ranges;
    private int _changes;
    private DeferredPairs _pairs = new(store, DeferredPairs.Never);

    /// <summary>The size beyond which a response refers to pairs instead of copying them.</summary>
    internal int InlineBytes
    {
        init => _pairs = new DeferredPairs(store, value);
    }

    /// <summary>Applies a PutRequest.</summary>
    /// <param name="request">The encoded message.</param>
    /// <param name="wantBody">Whether a caller on this member is waiting for the response.</param>
    public KvResult Put(ReadOnlySpan<byte> request, bool wantBody)
    {
        Invariant.That(PutRequestView.TryParse(request, out var put), "a put in the log is malformed");
        if (put.Lease != 0 && !leases.Exists(put.Lease))
        {
            return new KvResult(EtcdError.LeaseNotFound, store.AppliedRevision);
        }

        if ((put.IgnoreValue || put.IgnoreLease) && !store.Exists(put.Key))
        {
            _ranges++;
            CountOperations();
            return new KvResult(EtcdError.KeyNotFound, store.AppliedRevision);
        }

        var body = wantBody && put.PrevKv ? new PooledBuffer() : null;
        Put(put, body);
        CountOperations();
        return new KvResult(EtcdError.None, store.EndTxn(), body) { Rest = _pairs.Take() };
    }

    /// <summary>Applies a DeleteRangeRequest.</summary>
    /// <param name="request">The encoded message.</param>
    /// <param name="wantBody">Whether a caller on this member is waiting for the response.</param>
    public KvResult DeleteRange(ReadOnlySpan<byte> request, bool wantBody)
    {
        Invariant.That(DeleteRangeRequestView.TryParse(request, out var delete), "a delete in the log is malformed");
        var body = wantBody ? new PooledBuffer() : null;
        Delete(delete, body);
        CountOperations();
        return new KvResult(EtcdError.None, store.EndTxn(), body) { Rest = _pairs.Take() };
    }

    /// <summary>Executes a RangeRequest that went through the Raft log.</summary>
    /// <param name="request">The encoded message.</param>
    /// <param name="wantBody">Whether a caller on this member is waiting for the response.</param>
    public KvResult Range(ReadOnlySpan<byte> request, bool wantBody)
    {
        Invariant.That(RangeRequestView.TryParse(request, out var range), "a range in the log is malformed");
        var state = store.WriteState;
        var error = state.Check(range.Revision);
        if (error != EtcdError.None || !wantBody)
        {
            store.Metrics.CountTxn(ranges: 1, changes: 0);
            return new KvResult(error, state.Revision);
        }

        var body = new PooledBuffer();
        WritePairs(state, range, body);
        CountOperations();
        return new KvResult(EtcdError.None, state.Revision, body) { Rest = _pairs.Take() };
    }

    /// <summary>
    /// Schedules a compaction. <see cref="KvResult.Finished"/> completes when the old revisions are removed.
    /// </summary>
    /// <param name="revision">Revision to compact to.</param>
    public KvResult Compact(long revision)
    {
        var error = store.Compact(revision, out var finished);
        // etcd counts one range here, because it reads the current revision for the response.
        store.Metrics.CountTxn(error == EtcdError.None ? 1 : 0, changes: 0);
        return new KvResult(error, store.AppliedRevision, finished: finished);
    }

    /// <summary>Deletes keys in one revision, as revoking a lease does.</summary>
    /// <param name="sortedKeys">The keys in order. Missing keys are skipped.</param>
    /// <returns>The store revision after the deletion.</returns>
    public long DeleteKeys(ReadOnlySpan<ReadOnlyMemory<byte>> sortedKeys)
    {
        store.Delete(sortedKeys);
        store.Metrics.CountTxn(ranges: 0, sortedKeys.Length);
        return store.EndTxn();
    }

    private void CountOperations()
    {
        store.Metrics.CountTxn(_ranges, _changes);
        _ranges = 0;
        _changes = 0;
    }

    private void Put(in PutRequestView put, PooledBuffer? previous)
    {
        _changes++;
        _ranges += put.IgnoreValue || put.IgnoreLease || put.PrevKv ? 1 : 0;
        var value = put.Value;
        long lease = put.Lease;
        if (put.IgnoreValue || put.IgnoreLease || previous is not null)
        {
            var state = store.WriteState;
            var key = state.Index.Find(put.Key, state.Revision);
            if (key.Exists)
            {
                var old = state.Decoded(key.Revision);
                value = put.IgnoreValue ? old.Value : value;
                lease = put.IgnoreLease ? old.Lease : lease;
                if (previous is not null)
                {
                    var replaced = new RevisionList(1);
                    replaced.Add(key.Revision);
                    _pairs.WritePrevious(state, PreviousPairField, ref replaced, previous);
                }
            }
        }

        store.Put(put.Key, value, lease);
    }

    private void Delete(in DeleteRangeRequestView delete, PooledBuffer? body, bool isNested = false)
    {
        _changes++;
        _ranges += delete.PrevKv ? 1 : 0;
        bool wantPrevious = delete.PrevKv && body is not null;
        var previous = wantPrevious ? new RevisionList(16) : default;
        try
        {
            long deleted = store.Delete(new KeyRange(delete.Key, delete.RangeEnd), ref previous, wantPrevious);
            if (body is not null)
            {
                WriteDeleted(body, deleted, ref previous, isNested);
            }
        }
        finally
        {
            previous.Dispose();
        }
    }

    private void WriteDeleted(PooledBuffer body, long deleted, ref RevisionList previous, bool isNested)
    {
        // The header comes first on the wire, but its revision depends on whether anything was deleted.
        if (isNested)
        {
            TxnRead.WriteInnerHeader(body, store.WriteState.Revision);
        }

        var writer = new ProtoWriter(body.GetSpan(16));
        writer.VarintField(DeletedField, (ulong)deleted);
        body.Advance(writer.Written);
        if (previous.Count > 0)
        {
            _pairs.WritePrevious(store.WriteState, PreviousPairsField, ref previous, body);
        }
    }

    private void WritePairs(in ReadState state, in RangeRequestView range, PooledBuffer body)
    {
        _ranges++;
        bool found = _pairs.TryWriteRange(state, range, body);
        Invariant.That(found, "the apply loop's state is older than the compaction revision");
    }
}
