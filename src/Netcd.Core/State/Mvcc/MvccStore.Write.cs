using System.Runtime.CompilerServices;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// The write transaction, which has one main revision and a sub revision for each changed key. Call these members on
/// the apply loop, inside a backend entry.
/// </summary>
internal sealed partial class MvccStore
{
    /// <summary>The capacity that the list of changes keeps between two batches.</summary>
    private const int MaxKeptChanges = 1 << 16;

    private int _sub;

    /// <summary>The revision of the current transaction's changes.</summary>
    internal long NextRevision => _revision + 1;

    /// <summary>The state inside the current transaction, including its own changes.</summary>
    internal ReadState WriteState =>
        new(_index, _backend.Snapshot, _sub > 0 ? NextRevision : _revision, _compacted)
        {
            IsPartial = _sub > 0,
            IsWriter = true,
        };

    /// <summary>The revision of the last applied change, whether or not it is published.</summary>
    internal long AppliedRevision => _revision;

    /// <summary>The <see cref="Fingerprint"/> after the last applied change.</summary>
    internal long AppliedFingerprint => _index.Fingerprint;

    /// <summary>Whether a key exists now.</summary>
    internal bool Exists(ReadOnlySpan<byte> key) => _index.TryGetNewest(key, out var state) && state.IsLive;

    internal void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long lease)
    {
        var revision = new Revision(NextRevision, _sub++);
        PendingPut put = _index.BeginPut(key, revision, lease);
        ref readonly KeyState state = ref put.State;
        ref readonly KeyState old = ref put.Old;
        var pair = new KeyValueView
        {
            Key = key,
            CreateRevision = state.Created,
            ModRevision = revision.Main,
            Version = state.Version,
            Value = value,
            Lease = lease,
        };
        var buffer = _backend.Revisions;
        var encoded = buffer.Allocate(pair.EncodedSize);
        pair.WriteTo(encoded.Span);
        _index.EndPut(key, ref put, Fingerprint.OfRecord(encoded.Span));
        buffer.Append(revision, isTombstone: false, encoded.Length);
        if (lease != 0 || old.Lease != 0)
        {
            MoveLease(key, lease);
        }

        _metrics.Put.Add();
        _metrics.PutBytes.Add(key.Length + value.Length);
        if (_observers.Length > 0)
        {
            _changes.Add(new KeyChange(revision, IsDelete: false, IsCreate: state.Version == 1, KeyOf(encoded, key.Length), encoded)
            {
                Previous = old.Revision,
            });
        }
    }

    /// <summary>
    /// Deletes the keys in a range and returns their number. If <paramref name="wantPrevious"/> is set,
    /// <paramref name="previous"/> receives the revisions of the deleted pairs.
    /// </summary>
    internal long Delete(KeyRange range, ref RevisionList previous, bool wantPrevious)
    {
        bool isSkipped = _observers.Length > 0 && _index.Estimate(range) > MaxKeptChanges
            && SkipOrReserveChanges(range, _index.Collect(range, NextRevision, limit: 0, ref previous));
        int first = _sub;
        var tombstones = new TombstoneWriter(this, ref previous, wantPrevious) { IsSkipped = isSkipped };
        int next = first;
        _index.DeleteRange(range, NextRevision, ref next, ref tombstones);
        Invariant.That(next == _sub, "the key index and the backend disagree about the number of deletions");
        _metrics.Delete.Add();
        return _sub - first;
    }

    /// <summary>Deletes the keys of a sorted list that exist.</summary>
    internal void Delete(ReadOnlySpan<ReadOnlyMemory<byte>> keys)
    {
        bool isSkipped = keys.Length > MaxKeptChanges
            && SkipOrReserveChanges(new KeyRange(keys[0].Span, [.. keys[^1].Span, 0]), keys.Length);
        RevisionBuffer buffer = _backend.Revisions;
        foreach (ReadOnlyMemory<byte> key in keys)
        {
            if (_index.Delete(key.Span, new Revision(NextRevision, _sub), out KeyState old))
            {
                WriteTombstone(buffer, key.Span, old, isSkipped);
            }
        }

        _metrics.Delete.Add(keys.Length);
    }

    /// <summary>Ends the transaction.</summary>
    /// <returns>The store revision, which has increased by one if anything changed.</returns>
    internal long EndTxn()
    {
        if (_sub > 0)
        {
            _revision++;
            _sub = 0;
        }

        return _revision;
    }

    private static ReadOnlyMemory<byte> KeyOf(ReadOnlyMemory<byte> encoded, int length) =>
        length == 0 ? default : encoded.Slice(1 + ProtoSize.Varint((ulong)length), length);

    /// <summary>Prepares a mass deletion, and returns true if no observer needs its changes.</summary>
    private bool SkipOrReserveChanges(KeyRange range, long keys)
    {
        bool isSkipped = _observers is [] || (keys > MaxKeptChanges
            && _observers is [ISelectiveObserver observer] && observer.TrySkip(NextRevision, range));

        // Growing the list step by step would need three times the memory.
        _changes.EnsureCapacity(isSkipped ? 0 : _changes.Count + (int)keys + MaxKeptChanges);
        return isSkipped;
    }

    private void MoveLease(ReadOnlySpan<byte> key, long lease)
    {
        long old = _leases.LeaseOf(key);
        if (old == lease)
        {
            return;
        }

        if (old != 0)
        {
            _leases.Detach(old, key);
        }

        if (lease != 0)
        {
            _leases.Attach(lease, key.ToArray());
        }
    }

    private void WriteTombstone(RevisionBuffer buffer, ReadOnlySpan<byte> key, in KeyState old, bool isSkipped)
    {
        // The first change is never skipped, because it announces the revision.
        bool isObserved = _observers.Length > 0 && (!isSkipped || _sub == 0);

        // The stored tombstone (only the key) is a prefix of the event's pair (key and revision), so both share one
        // buffer.
        var revision = new Revision(NextRevision, _sub++);
        int stored = ProtoSize.BytesField(1, key.Length);
        var encoded = buffer.Allocate(stored + (isObserved ? ProtoSize.VarintField(3, (ulong)revision.Main) : 0));
        new ProtoWriter(encoded.Span).BytesField(1, key);
        buffer.Append(revision, isTombstone: true, stored);
        if (old.Lease != 0)
        {
            _leases.Detach(old.Lease, key);
        }

        if (isObserved)
        {
            ObserveDeletion(revision, encoded, key.Length, old.Revision);
        }
    }

    // This is a separate method so that a deletion without observers does not clear a KeyChange on the stack.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void ObserveDeletion(Revision revision, Memory<byte> encoded, int keyLength, Revision previous)
    {
        new ProtoWriter(encoded.Span[ProtoSize.BytesField(1, keyLength)..]).VarintField(3, (ulong)revision.Main);
        _changes.Add(new KeyChange(revision, IsDelete: true, IsCreate: false, KeyOf(encoded, keyLength), encoded)
        {
            Previous = previous,
        });
    }

    private readonly ref struct TombstoneWriter : IKeyVisitor
    {
        private readonly MvccStore _store;
        private readonly RevisionBuffer _buffer;
        private readonly ref RevisionList _previous;
        private readonly bool _wantPrevious;

        public TombstoneWriter(MvccStore store, ref RevisionList previous, bool wantPrevious)
        {
            _store = store;
            _buffer = store._backend.Revisions;
            _previous = ref previous;
            _wantPrevious = wantPrevious;
        }

        public bool IsSkipped { get; init; }

        public void Visit(ReadOnlySpan<byte> key, in KeyState state)
        {
            Invariant.That(state.Modified <= _store.NextRevision, "a key is newer than the transaction that deletes it");
            if (_wantPrevious)
            {
                _previous.Add(state.Revision);
            }

            _store.WriteTombstone(_buffer, key, state, IsSkipped);
        }
    }
}
