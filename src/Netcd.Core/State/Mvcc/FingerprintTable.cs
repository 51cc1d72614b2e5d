using System.IO.Hashing;
using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc;

/// <summary>Keeps the <see cref="Fingerprint"/> of keys without a store, in about 40 bytes for each key.</summary>
internal sealed class FingerprintTable
{
    private readonly Dictionary<UInt128, long> _hashes = [];

    public long Sum { get; private set; }

    /// <summary>Reads a database up to a revision, which must not be below its last compaction.</summary>
    /// <exception cref="InvalidDataException">A record is malformed.</exception>
    public static FingerprintTable Read(IBackendReader database, long revision)
    {
        var table = new FingerprintTable();
        database.ForEach(BucketId.Key, (key, pair) =>
        {
            bool isIncluded = RevisionKey.TryRead(key, out Revision change, out bool isTombstone)
                && change.Main <= revision;

            // The record that --bump-revision adds is empty.
            if (isIncluded && !pair.IsEmpty)
            {
                table.Apply(pair, isTombstone);
            }

            return isIncluded;
        });
        return table;
    }

    /// <summary>Applies the next stored record.</summary>
    public void Apply(ReadOnlySpan<byte> pair, bool isTombstone)
    {
        UInt128 key = XxHash128.HashToUInt128(Fingerprint.KeyOf(pair));
        _hashes.Remove(key, out long replaced);
        Sum += (isTombstone ? 0 : _hashes[key] = Fingerprint.OfRecord(pair)) - replaced;
    }
}
