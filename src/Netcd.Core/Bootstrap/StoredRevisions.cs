using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;

namespace Netcd.Core.Bootstrap;

/// <summary>Reads what database files prove about their histories, without a key index.</summary>
internal static class StoredRevisions
{
    /// <summary>Returns the revision at which a store on this file continues, or 0 if it has no history.</summary>
    public static long Newest(BoltReader file) =>
        Math.Max(MainOf(file.Last(BucketId.Key)?.Key), CompactionMeta.Read(file, CompactionMeta.Scheduled));

    /// <summary>Returns whether a later database provably does not continue the history of an earlier one.</summary>
    public static bool Contradict(BoltReader earlier, BoltReader later)
    {
        if (earlier.Last(BucketId.Key) is not { } newest)
        {
            return false;
        }

        // If the later one has compacted that record, it may still have an older one that the earlier one must know.
        return Lacks(later, newest) || (later.LastUpTo(BucketId.Key, newest.Key) is { } kept && Lacks(earlier, kept));
    }

    // The record that a raised revision adds is empty, and not every member keeps it.
    private static bool Lacks(BoltReader file, (byte[] Key, byte[] Pair) record) => record.Pair.Length > 0
        && (file.Get(BucketId.Key, record.Key) is { } found
            ? !found.AsSpan().SequenceEqual(record.Pair)
            : MainOf(record.Key) > CompactionMeta.Read(file, CompactionMeta.Scheduled));

    private static long MainOf(byte[]? key) => RevisionKey.TryRead(key, out Revision found, out _) ? found.Main : 0;
}
