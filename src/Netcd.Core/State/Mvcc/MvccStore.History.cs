using Netcd.Core.State.Backend;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>Reads the history, for watches and for HashKV.</summary>
internal sealed partial class MvccStore
{
    /// <inheritdoc/>
    public bool ScanHistory(long from, long to, HistoryVisitor visit)
    {
        var view = AcquireView();
        try
        {
            if (from < view.Compacted)
            {
                return false;
            }

            view.State.Snapshot.ScanRevisions(new Revision(from, 0), Math.Min(to, view.Revision), visit);
            return true;
        }
        finally
        {
            view.Release();
        }
    }

    /// <inheritdoc/>
    public byte[]? GetAt(ReadOnlySpan<byte> key, long revision)
    {
        Revision change = default;
        return ((IRevisionHistory)this).GetAt(key, revision, ref change);
    }

    byte[]? IRevisionHistory.GetAt(ReadOnlySpan<byte> key, long revision, ref Revision change)
    {
        while (true)
        {
            var view = AcquireView();
            try
            {
                if (revision <= 0 || view.State.Check(revision) != EtcdError.None)
                {
                    return null;
                }

                if (change.Main > 0)
                {
                    return view.State.Pair(change).ToArray();
                }

                var at = view.State.Index.Find(key, revision);
                if (view.State.Index.IsReliable(revision))
                {
                    return at.Exists ? view.State.Pair(change = at.Revision).ToArray() : null;
                }
            }
            finally
            {
                view.Release();
            }
        }
    }

    /// <inheritdoc cref="Fingerprint.At"/>
    /// <remarks>It is thread-safe. Run it in the background unless the revision is recent.</remarks>
    internal long? FingerprintAt(long revision)
    {
        MvccView view = AcquireView();
        try
        {
            return Fingerprint.At(view.State, revision);
        }
        finally
        {
            view.Release();
        }
    }

    HistoryPin IRevisionHistory.Pin(long revision) => new(this, revision);

    /// <summary>
    /// Hashes the history up to a revision. 0 means the latest revision, and a negative revision hashes an empty
    /// history. This is thread-safe, but it reads every record, so run it in the background.
    /// </summary>
    public HashKvResult HashKv(long revision)
    {
        // This is read before the view, which may still have the record when its removal ends.
        bool omitsEmptyRecord = OmitsEmptyRecord;
        long start = _world.Clock.GetTimestamp();
        while (true)
        {
            var view = AcquireView();
            try
            {
                // A hash computed during a compaction stays available after later compactions have removed its records.
                if (revision > 0 && TryKeptHash(revision, view.Revision, out var kept))
                {
                    return kept;
                }

                var error = view.State.Check(revision);
                if (error != EtcdError.None)
                {
                    return new HashKvResult(error, 0, view.Compacted, revision, view.Revision);
                }

                if (revision < 0)
                {
                    return new HashKvResult(EtcdError.None, HistoryHasher.OfNothing, view.Compacted, revision, view.Revision);
                }

                long at = revision == 0 ? view.Revision : revision;
                var hasher = new HistoryHasher(view.State.Index, view.Compacted, at, keepsTombstones: false);
                view.State.Snapshot.ScanRevisions(default, at, (change, isTombstone, pair) =>
                {
                    hasher.Append(change, isTombstone, pair);
                    return true;
                });
                if (view.State.Index.IsReliable(hasher.OldestRead))
                {
                    _metrics.HashRevision.Observe(_world.Clock.GetElapsedTime(start).TotalSeconds);
                    return hasher.Result(view.Revision, omitsEmptyRecord);
                }
            }
            finally
            {
                view.Release();
            }
        }
    }

    private bool TryKeptHash(long revision, long current, out HashKvResult hash)
    {
        lock (_hashGate)
        {
            foreach (var kept in _compactionHashes)
            {
                if (kept.HashRevision == revision)
                {
                    hash = kept with { CurrentRevision = current };
                    return true;
                }
            }
        }

        hash = default;
        return false;
    }
}
