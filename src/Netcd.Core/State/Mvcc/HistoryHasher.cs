using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives;
using Netcd.Primitives.Checksums;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Computes the HashKV of a range of history. The hash is the same on all members, regardless of how far their
/// compactions have progressed.
/// </summary>
/// <remarks>
/// A restore with a bumped revision adds an empty record. For etcd, that is a live key with an empty name, so the
/// newest such record survives every compaction and is hashed. netcd 0.4 removed it, so a second hash leaves it out.
/// </remarks>
internal sealed class HistoryHasher
{
    private readonly KeyIndex _index;
    private readonly long _compacted;
    private readonly long _revision;
    private readonly bool _keepsTombstones;
    private readonly bool _skipsUnkept;
    private uint _hash = OfNothing;
    private uint? _withEmptyRecord;

    /// <param name="index">An index that can be read at <paramref name="revision"/>.</param>
    /// <param name="compacted">The preceding compaction revision, or -1 if there was none.</param>
    /// <param name="revision">Last revision to hash.</param>
    /// <param name="keepsTombstones">
    /// Whether tombstones at exactly <paramref name="revision"/> count as kept, as they do in a compaction to that
    /// revision.
    /// </param>
    public HistoryHasher(KeyIndex index, long compacted, long revision, bool keepsTombstones)
    {
        _index = index;
        _compacted = compacted;
        _revision = revision;
        _keepsTombstones = keepsTombstones;

        // Match etcd, which skips nothing if no revision is kept at all.
        _skipsUnkept = index.AnyKeyAt(revision, keepsTombstones);
    }

    /// <summary>The hash of an empty history.</summary>
    public static uint OfNothing => Crc32C.Append(0, BucketNames.Of(BucketId.Key));

    /// <summary>The oldest revision at which the index is read.</summary>
    public long OldestRead => _skipsUnkept || _compacted <= 0 ? _revision : _compacted;

    /// <summary>The hash that etcd computes.</summary>
    public uint Value => _withEmptyRecord ?? _hash;

    /// <summary>Returns the result for a store at the given revision.</summary>
    public HashKvResult Result(long current, bool omitsEmptyRecord = false) =>
        new(EtcdError.None, omitsEmptyRecord ? _hash : Value, _compacted, _revision, current)
        {
            WithoutEmptyRecord = _withEmptyRecord is null ? null : _hash,
        };

    /// <summary>Adds a record. A compaction, which knows whether it keeps the record, passes that on.</summary>
    public void Append(Revision revision, bool isTombstone, ReadOnlySpan<byte> pair, bool? isKept = null)
    {
        if (revision.Main > _revision || (isTombstone && revision.Main == _compacted))
        {
            return;
        }

        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLength];
        key = key[..RevisionKey.Write(key, revision, isTombstone)];
        if (pair.IsEmpty)
        {
            // The restore marked everything before this record as compacted. If no key is kept, none of that counts.
            _withEmptyRecord = Crc32C.Append(_skipsUnkept ? _hash : OfNothing, key);
            return;
        }

        bool counts = revision.Main > _compacted || (isKept ?? IsKept(revision, isTombstone, pair));

        // Without any key, etcd hashes every record. Those that a running compaction has yet to remove must not count.
        if (counts || (!_skipsUnkept && (_keepsTombstones || (!isTombstone && IsLiveAt(_compacted, revision, pair)))))
        {
            _hash = Crc32C.Append(Crc32C.Append(_hash, key), pair);
        }

        if (counts && _withEmptyRecord is { } hash)
        {
            _withEmptyRecord = Crc32C.Append(Crc32C.Append(hash, key), pair);
        }
    }

    private bool IsKept(Revision revision, bool isTombstone, ReadOnlySpan<byte> pair)
    {
        if (isTombstone)
        {
            return _keepsTombstones && revision.Main == _revision;
        }

        return IsLiveAt(_revision, revision, pair);
    }

    private bool IsLiveAt(long moment, Revision revision, ReadOnlySpan<byte> pair)
    {
        bool valid = KeyValueView.TryParse(pair, out var view);
        Invariant.That(valid, "a stored key-value pair is malformed");
        var key = _index.Find(view.Key, moment);
        return key.Exists && key.Revision == revision;
    }
}
