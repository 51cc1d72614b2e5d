using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Recomputes the <see cref="Fingerprint"/> from the stored records, in steps between which it holds no state of the
/// store. Writes, compactions and defragmentation therefore continue, however slowly it runs.
/// </summary>
internal sealed class FingerprintScan(MvccStore store)
{
    // The sum covers the records up to revision _scanned that were live at revision _liveAt.
    private long _sum;
    private long _scanned;
    private long _liveAt;

    /// <summary>The fingerprints at the revision that the scan has reached, or null until it is complete.</summary>
    public (long Revision, long Running, long Recomputed)? Result { get; private set; }

    /// <summary>Reads whole revisions until it has read some bytes. Call it in the background.</summary>
    /// <returns>The number of bytes that it has read.</returns>
    /// <exception cref="Storage.InvalidDatabaseException">A record is damaged.</exception>
    public long Step(long bytes)
    {
        MvccView view = store.AcquireView();
        try
        {
            return Step(view.State, bytes);
        }
        finally
        {
            view.Release();
        }
    }

    private long Step(ReadState state, long bytes)
    {
        // If a compaction has removed the changes since the last step, the scan begins again.
        (_sum, _scanned) = _scanned > 0 && Fingerprint.ChangesSince(state, _liveAt, _scanned) is var (_, removed)
            ? (_sum - removed, _scanned)
            : (0, 0);
        _liveAt = state.Revision;
        long read = 0;
        bool isComplete = state.Snapshot.ScanRevisions(new Revision(_scanned + 1, 0), _liveAt, (change, _, pair) =>
        {
            if (read >= bytes && change.Main > _scanned)
            {
                return false;
            }

            bool isLive = state.Index.Find(Fingerprint.KeyOf(pair), _liveAt) is { Exists: true } key
                && key.Revision == change;
            _sum += isLive ? Fingerprint.OfRecord(pair) : 0;
            (_scanned, read) = (change.Main, read + pair.Length);
            return true;
        });
        if (!state.Index.IsReliable(_liveAt))
        {
            _scanned = 0;
        }
        else if (isComplete)
        {
            Result = (_liveAt, state.Fingerprint, _sum);
        }

        return read;
    }
}
