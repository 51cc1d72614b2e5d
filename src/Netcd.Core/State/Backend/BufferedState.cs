using Netcd.Primitives;
using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Backend;

/// <summary>
/// Holds the uncommitted writes, the applied position that they belong to, and the snapshot through which readers see
/// them.
/// <para>
/// Writers hold <see cref="Gate"/>. The apply loop holds it for a whole entry, so a commit never contains part of one.
/// The backend loop holds it only to swap buffers, and it is never held during I/O.
/// </para>
/// </summary>
internal sealed class BufferedState
{
    private WriteBuffer _current = new();
    private WriteBuffer? _frozen;
    private BackendSnapshot _snapshot;
    private IBackendObserver? _observer;
    private ulong _index;
    private ulong _term;
    private ulong _entryIndex;
    private ulong _entryTerm;
    private int _entryFirstRecord;
    private bool _entryOpen;

    public BufferedState(CommittedPages pages) => _snapshot = new BackendSnapshot(pages, frozen: null, _current.Revisions);

    /// <summary>The lock that must be held to change the buffers or the snapshot.</summary>
    /// <remarks>An entry holds it while it reads a page that is not cached.</remarks>
    public Lock Gate
    {
        get
        {
            DiskWait.AssertPossible("the gate of the backend");
            return field;
        }
    } = new();

    /// <summary>The index of the last completed entry.</summary>
    public ulong Index => Volatile.Read(ref _index);

    public ulong Term => Volatile.Read(ref _term);

    /// <summary>The newest snapshot.</summary>
    public BackendSnapshot Snapshot => Volatile.Read(ref _snapshot);

    /// <summary>Bytes in the current buffer.</summary>
    public long Bytes => _current.Bytes;

    /// <summary>Whether commits are forbidden because an entry was only partly written or a commit failed.</summary>
    public bool IsPoisoned { get; private set; }

    /// <summary>Receives all writes, if it is not null. Set it under the gate, between entries.</summary>
    public IBackendJournal? Journal { get; set; }

    /// <summary>The records of the current buffer, for the MVCC store. An entry must be open.</summary>
    public RevisionBuffer Revisions
    {
        get
        {
            Invariant.That(Gate.IsHeldByCurrentThread, "the backend is written outside of an entry");
            return _current.Revisions;
        }
    }

    /// <summary>Adopts the applied position that is stored in the database.</summary>
    public void SetPosition(ulong index, ulong term) => (_index, _term) = (index, term);

    /// <summary>Registers an observer for new snapshots and immediately passes it the current one.</summary>
    public void Observe(IBackendObserver observer)
    {
        lock (Gate)
        {
            _observer = observer;
            observer.OnSnapshot(_snapshot);
        }
    }

    /// <summary>Begins a Raft entry and holds the gate until <see cref="End"/>.</summary>
    public void Begin(ulong index, ulong term)
    {
        Gate.Enter();
        if (_entryOpen || index <= _index)
        {
            Gate.Exit();
            Invariant.That(false,
                $"entry {index} was started while entry {_entryIndex} is open or after entry {_index} was applied");
        }

        Open(index, term);
    }

    /// <summary>Begins writes that do not belong to an entry, and holds the gate until <see cref="End"/>.</summary>
    public void BeginLocal()
    {
        Gate.Enter();
        if (_entryOpen)
        {
            Gate.Exit();
            Invariant.That(false, $"local writes were started while entry {_entryIndex} is open");
        }

        Open(_index, _term);
    }

    /// <summary>
    /// Ends the open entry and releases the gate. If the entry is not completed, all further commits fail.
    /// </summary>
    /// <returns>The number of operations and bytes in the current buffer.</returns>
    public (int Operations, long Bytes) End(bool completed)
    {
        _entryOpen = false;
        if (completed)
        {
            Volatile.Write(ref _term, _entryTerm);
            Volatile.Write(ref _index, _entryIndex);
            if (Journal is { } journal)
            {
                EndEntryIn(journal);
            }
        }
        else
        {
            IsPoisoned = true;
        }

        (int, long) size = (_current.Operations, _current.Bytes);
        Gate.Exit();
        return size;
    }

    /// <summary>Sets the position that <see cref="End"/> will publish.</summary>
    public void SetEntryPosition(ulong index, ulong term)
    {
        Invariant.That(Gate.IsHeldByCurrentThread && _entryOpen, "the applied position is set outside of local writes");
        (_entryIndex, _entryTerm) = (index, term);
    }

    public void Put(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        AssertWritable(bucket);
        _current.Put(bucket, key, value);
        Journal?.Put(bucket, key, value);
    }

    public void Delete(BucketId bucket, ReadOnlySpan<byte> key)
    {
        AssertWritable(bucket);
        _current.Delete(bucket, key);
        Journal?.Delete(bucket, key);
    }

    /// <summary>
    /// Returns the value of a key in a small bucket (any bucket but <c>key</c>), including buffered writes.
    /// </summary>
    public byte[]? Get(BucketId bucket, ReadOnlySpan<byte> key)
    {
        lock (Gate)
        {
            if ((_current.Bucket(bucket) is { } current && current.TryGet(key, out byte[]? pending))
                || (_frozen?.Bucket(bucket) is { } frozen && frozen.TryGet(key, out pending)))
            {
                return pending;
            }

            return _snapshot.Pages.Read.TryGetBucket(BucketNames.Of(bucket), out ReadBucket pages) && pages.TryGet(key, out ReadOnlySpan<byte> value)
                ? value.ToArray()
                : null;
        }
    }

    /// <summary>Returns a small bucket in key order, including buffered writes. A null value is a deletion.</summary>
    public SortedDictionary<byte[], byte[]?> Merged(BucketId bucket)
    {
        var merged = new SortedDictionary<byte[], byte[]?>(ByteArrayComparer.Instance);
        lock (Gate)
        {
            if (_snapshot.Pages.Read.TryGetBucket(BucketNames.Of(bucket), out ReadBucket pages))
            {
                pages.ForEach((key, value, _) =>
                {
                    merged[key.ToArray()] = value.ToArray();
                    return true;
                });
            }

            Overlay(_frozen);
            Overlay(_current);
        }

        return merged;

        void Overlay(WriteBuffer? buffer)
        {
            foreach ((byte[] key, byte[]? value) in buffer?.Bucket(bucket)?.Sorted() ?? [])
            {
                merged[key] = value;
            }
        }
    }

    /// <summary>Freezes the current buffer for a commit and starts a new one.</summary>
    /// <param name="isForced">
    /// Whether to freeze even if nothing was written since <paramref name="durableIndex"/>.
    /// </param>
    /// <param name="durableIndex">The index of the last commit.</param>
    /// <param name="index">The index of the last entry in the frozen buffer.</param>
    /// <param name="term">The term of that entry.</param>
    /// <returns>The frozen buffer, or null if there is nothing to commit.</returns>
    public WriteBuffer? Freeze(bool isForced, ulong durableIndex, out ulong index, out ulong term)
    {
        lock (Gate)
        {
            Invariant.That(!IsPoisoned, "an entry was only partly applied, so no further commits are allowed");
            (index, term) = (_index, _term);
            if (_current.Operations == 0 && _index == durableIndex && !isForced)
            {
                return null;
            }

            _frozen = _current;
            _current = new WriteBuffer();
            Publish(new BackendSnapshot(_snapshot.Pages, _frozen.Revisions, _current.Revisions));
            return _frozen;
        }
    }

    /// <summary>Switches new readers from the frozen buffer to the pages that now contain it.</summary>
    /// <returns>The previous pages, which the caller must release.</returns>
    public CommittedPages PublishCommitted(CommittedPages pages)
    {
        lock (Gate)
        {
            CommittedPages old = _snapshot.Pages;
            _frozen = null;
            Publish(new BackendSnapshot(pages, frozen: null, _current.Revisions));
            return old;
        }
    }

    /// <summary>Notifies the observer and the journal that a received database is about to replace this one.</summary>
    public void BeginReplacing()
    {
        lock (Gate)
        {
            _observer?.OnReplacing();
            Journal?.OnReplacing();
        }
    }

    /// <summary>Discards the uncommitted writes.</summary>
    public void DropCurrent()
    {
        lock (Gate)
        {
            _current = new WriteBuffer();
        }
    }

    public void Poison() => IsPoisoned = true;

    private void Open(ulong index, ulong term)
    {
        _entryOpen = true;
        (_entryIndex, _entryTerm, _entryFirstRecord) = (index, term, _current.Revisions.Count);
    }

    private void EndEntryIn(IBackendJournal journal)
    {
        RevisionBuffer records = _current.Revisions;
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLength];
        for (int i = _entryFirstRecord; i < records.Count; i++)
        {
            journal.Put(BucketId.Key, key[..RevisionKey.Write(key, records[i].Revision, records[i].IsTombstone)], records.Value(i));
        }

        journal.EndEntry(_entryIndex);
    }

    private void Publish(BackendSnapshot snapshot)
    {
        Volatile.Write(ref _snapshot, snapshot);
        _observer?.OnSnapshot(snapshot);
    }

    private void AssertWritable(BucketId bucket)
    {
        Invariant.That(Gate.IsHeldByCurrentThread && _entryOpen, "the backend is written outside of an entry");
        Invariant.That(bucket != BucketId.Key, "only the MVCC store writes bucket \"key\"");
    }
}
