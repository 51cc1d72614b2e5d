using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc;

/// <summary>The view of the store that the watch hub needs. Thread-safe.</summary>
internal interface IRevisionHistory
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

    /// <summary>Does the same. It needs no index lookup if the key's newest change at that revision is given.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision to read at.</param>
    /// <param name="change">That change, or the default. A store that can <see cref="Pin"/> then sets it.</param>
    internal byte[]? GetAt(ReadOnlySpan<byte> key, long revision, ref Revision change) => GetAt(key, revision);

    /// <summary>Keeps the states from a revision on readable until the result is disposed.</summary>
    internal HistoryPin Pin(long revision) => throw new NotSupportedException("this history cannot be pinned");
}
