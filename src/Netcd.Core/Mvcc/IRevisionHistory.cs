using System.ComponentModel;
using Netcd.Core.Backend;

namespace Netcd.Core.Mvcc;

/// <summary>The view of the store that the watch hub needs. Thread-safe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IRevisionHistory
{
    /// <summary>The latest readable revision.</summary>
    long CurrentRevision { get; }

    /// <summary>
    /// The last compaction revision, or -1 if there was none. The state at that revision is readable, but earlier
    /// changes may be gone.
    /// </summary>
    long CompactedRevision { get; }

    /// <summary>Visits the changes with <c>from ≤ main ≤ to</c> in order, whole revisions at a time.</summary>
    /// <param name="from">First main revision.</param>
    /// <param name="to">Last main revision.</param>
    /// <param name="visit">Called for each change.</param>
    /// <returns>
    /// False if part of the range was compacted before or during the scan. The caller must then discard the visited
    /// changes.
    /// </returns>
    bool ScanHistory(long from, long to, HistoryVisitor visit);

    /// <summary>
    /// Returns the encoded pair of a key at a revision, or null if the key did not exist or the revision is compacted.
    /// </summary>
    byte[]? GetAt(ReadOnlySpan<byte> key, long revision);

    /// <summary>Does the same without an index lookup, given the key's newest change at that revision.</summary>
    internal byte[]? GetAt(ReadOnlySpan<byte> key, long revision, Revision change) => GetAt(key, revision);
}
