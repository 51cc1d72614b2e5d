using Netcd.Storage.Wal;

namespace Netcd.Core.Host.Offline.Replay;

/// <summary>The result of a replay that reached a verdict.</summary>
/// <param name="Owner">The member whose WAL was replayed.</param>
/// <param name="Entries">The first and the last index of the interval.</param>
/// <param name="Revisions">The revisions of the two snapshots.</param>
/// <param name="Compacted">The revision before which only the surviving values could be compared.</param>
/// <param name="Kinds">The number of entries of each kind, most frequent first.</param>
/// <param name="Difference">The first difference, or null if the results match.</param>
internal sealed record ReplayReport(
    WalMetadata Owner,
    (ulong First, ulong Last) Entries,
    (long Before, long After) Revisions,
    long Compacted,
    IReadOnlyList<KeyValuePair<ReplayKind, long>> Kinds,
    ReplayDifference? Difference);
