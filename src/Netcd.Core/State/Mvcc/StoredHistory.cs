using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>Reads the history in a database that no store has open.</summary>
internal static class StoredHistory
{
    /// <summary>Computes what a member with this database would answer to HashKV.</summary>
    /// <param name="reader">The database.</param>
    /// <param name="revision">The last revision to hash, or 0 for the newest.</param>
    /// <exception cref="InvalidDataException">A record is malformed.</exception>
    public static HashKvResult Hash(IBackendReader reader, long revision)
    {
        var index = new KeyIndex();
        long last = 0;
        ForEachRevision(reader, (change, isTombstone, pair) =>
        {
            if (!KeyValueView.TryParse(pair, out KeyValueView view))
            {
                throw new InvalidDataException(
                    $"the record of revision {change.Main} in bucket \"key\" is not a key-value pair");
            }

            last = change.Main;
            if (isTombstone)
            {
                index.Delete(view.Key, change);
            }
            else
            {
                index.Set(view.Key, change, view.CreateRevision, view.Version);
            }

            return true;
        });
        long compacted = Math.Max(
            CompactionMeta.Read(reader, CompactionMeta.Finished),
            CompactionMeta.Read(reader, CompactionMeta.Scheduled));
        long newest = Math.Max(Math.Max(1, last), compacted);
        long at = revision <= 0 ? newest : revision;
        if (at > newest || at < compacted)
        {
            return new(at > newest ? EtcdError.FutureRevision : EtcdError.Compacted, 0, compacted, at, newest);
        }

        var hasher = new HistoryHasher(index, compacted, at, keepsTombstones: false);
        ForEachRevision(reader, (change, isTombstone, pair) =>
        {
            hasher.Append(change, isTombstone, pair);
            return change.Main <= at;
        });
        return hasher.Result(newest);
    }

    private static void ForEachRevision(IBackendReader reader, HistoryVisitor visit) =>
        reader.ForEach(BucketId.Key, (key, pair) =>
            RevisionKey.TryRead(key, out Revision change, out bool isTombstone)
                ? visit(change, isTombstone, pair)
                : throw new InvalidDataException("bucket \"key\" holds a key that is not a revision"));
}
