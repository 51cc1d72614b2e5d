using Netcd.Storage;
using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Backend;

/// <summary>
/// The state that readers see: the committed pages, the buffer that is being committed, and the buffer that is being
/// filled. Thread-safe.
/// <para>
/// Only the end of the current buffer changes. Readers are not affected, because they ignore records after the revision
/// that they read at.
/// </para>
/// </summary>
internal sealed class BackendSnapshot
{
    private readonly CommittedPages _pages;
    private readonly RevisionBuffer? _frozen;
    private readonly RevisionBuffer _current;

    internal BackendSnapshot(CommittedPages pages, RevisionBuffer? frozen, RevisionBuffer current)
    {
        _pages = pages;
        _frozen = frozen;
        _current = current;
    }

    internal CommittedPages Pages => _pages;

    /// <summary>
    /// Keeps the snapshot readable until <see cref="Release"/>. Returns false if the snapshot has already ended, in
    /// which case the caller must use the current one.
    /// </summary>
    public bool TryAcquire() => _pages.TryAcquire();

    /// <summary>Releases the snapshot. Spans obtained from it become invalid.</summary>
    public void Release() => _pages.Release();

    /// <summary>Gets the stored value of a revision that is not a tombstone.</summary>
    /// <returns>False if the revision does not exist or was compacted.</returns>
    public bool TryGetRevision(Revision revision, out ReadOnlySpan<byte> value)
    {
        LeafPosition position = default;
        return TryGetRevision(revision, ref position, out value);
    }

    /// <summary>
    /// Gets the stored value of a revision. <paramref name="position"/> speeds up a series of nearby lookups.
    /// </summary>
    public bool TryGetRevision(Revision revision, scoped ref LeafPosition position, out ReadOnlySpan<byte> value)
    {
        bool found = TryLocate(revision, ref position, out var stored, out value);
        value = found && stored.Offset != 0 ? ValueAt(stored) : value;
        return found;
    }

    /// <summary>Returns whether the pages that hold the value of a revision are undamaged.</summary>
    public bool IsIntact(Revision revision)
    {
        try
        {
            TryGetRevision(revision, out _);
            return true;
        }
        catch (InvalidDatabaseException)
        {
            return false;
        }
    }

    /// <summary>Locates the value of a revision, as one of a series of lookups.</summary>
    /// <param name="revision">The revision.</param>
    /// <param name="position">Where the previous lookup ended.</param>
    /// <param name="stored">
    /// The location to pass to <see cref="ValueAt"/>, or <c>default</c> if the value is not committed yet.
    /// </param>
    /// <param name="buffered">The value, if it is not committed yet.</param>
    public bool TryLocate(Revision revision, scoped ref LeafPosition position, out StoredValue stored, out ReadOnlySpan<byte> buffered)
    {
        stored = default;
        return _current.TryGet(revision, out buffered)
            || (_frozen is not null && _frozen.TryGet(revision, out buffered))
            || _pages.TryLocate(revision, ref position, out stored);
    }

    /// <summary>Returns the value at a location in the committed pages.</summary>
    public ReadOnlySpan<byte> ValueAt(StoredValue stored) => _pages.Keys.Value(stored);

    /// <summary>
    /// Visits the records in order, from <paramref name="from"/> through the end of main revision
    /// <paramref name="to"/>.
    /// </summary>
    /// <returns>False if the visitor ended the scan.</returns>
    public bool ScanRevisions(Revision from, long to, HistoryVisitor visit)
    {
        BoltCursor? place = null;
        return ScanRevisions(from, to, visit, ref place);
    }

    /// <summary>Does the same as one part of a longer scan.</summary>
    /// <param name="from">The first revision. After the first part, it is the one at which the visitor stopped.</param>
    /// <param name="to">The last main revision.</param>
    /// <param name="visit">The visitor.</param>
    /// <param name="place">Null for the first part. A search instead could skip records after a damaged key.</param>
    public bool ScanRevisions(Revision from, long to, HistoryVisitor visit, ref BoltCursor? place) =>
        ScanPages(place ??= Seek(from), to, visit)
        && (_frozen is null || ScanBuffer(_frozen, from, to, visit))
        && ScanBuffer(_current, from, to, visit);

    private BoltCursor Seek(Revision from)
    {
        Span<byte> start = stackalloc byte[RevisionKey.Length];
        RevisionKey.Write(start, from);
        BoltCursor cursor = _pages.Keys.OpenCursor();
        cursor.Seek(start);
        return cursor;
    }

    private static bool ScanPages(BoltCursor cursor, long to, HistoryVisitor visit)
    {
        for (bool found = cursor.IsAtEntry; found; found = cursor.Next())
        {
            if (!RevisionKey.TryRead(cursor.Key, out var revision, out bool isTombstone))
            {
                continue;
            }

            if (revision.Main > to)
            {
                return true;
            }

            if (!visit(revision, isTombstone, cursor.Value))
            {
                return false;
            }
        }

        return true;
    }

    private static bool ScanBuffer(RevisionBuffer buffer, Revision from, long to, HistoryVisitor visit)
    {
        int count = buffer.Count;
        for (int i = buffer.LowerBound(from); i < count; i++)
        {
            ref readonly var entry = ref buffer[i];
            if (entry.Revision.Main > to)
            {
                return true;
            }

            if (!visit(entry.Revision, entry.IsTombstone, buffer.Value(i)))
            {
                return false;
            }
        }

        return true;
    }
}
