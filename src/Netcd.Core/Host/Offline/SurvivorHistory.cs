using Netcd.Core.Bootstrap;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives.Checksums;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>Compares the histories of data directories, which can differ after a rollback or a takeover.</summary>
/// <remarks>
/// Equal terms are no proof, because members that were rolled back use the same terms again for other entries.
/// </remarks>
internal sealed class SurvivorHistory(IDisk disk, string database, WalContent content)
{
    private readonly ulong _last = content.LastIndex;

    // Each member writes the initial entries itself, so their encodings may differ.
    private readonly Dictionary<ulong, (ulong Term, uint Checksum)> _entries = content.Entries
        .Where(static entry => entry.Term > StoredBootstrap.Term)
        .ToDictionary(static entry => entry.Index, static entry => (entry.Term, Crc32C.Append(0, entry.Data.Span)));

    /// <summary>Returns whether this history provably lacks a part of another one, up to an index.</summary>
    public bool Lacks(SurvivorHistory other, ulong index) => index > _last
        || other._entries.Any(e => e.Key <= index && _entries.TryGetValue(e.Key, out var own) && own != e.Value)
        || (other.Read(static reader => reader.Last(BucketId.Key)) is { } newest && Lacks(newest.Key, newest.Value));

    /// <summary>Returns whether this history provably has all of another one.</summary>
    public bool Contains(SurvivorHistory other) =>
        _entries.ContainsKey(other._last) && other._entries.ContainsKey(other._last) && !Lacks(other, other._last);

    // The databases reach further back than the entries after the last Raft snapshot.
    private bool Lacks(byte[] key, byte[] pair) => Read(reader =>
        RevisionKey.TryRead(key, out Revision revision, out _)
        && revision.Main > CompactionMeta.Read(reader, CompactionMeta.Scheduled)
        && reader.Last(BucketId.Key) is { } last && last.Key.AsSpan().SequenceCompareTo(key) >= 0
        && !pair.AsSpan().SequenceEqual(reader.Get(BucketId.Key, key)));

    private T Read<T>(Func<BoltReader, T> read)
    {
        using BoltDatabase opened = OfflineDatabase.Open(disk, database, NullLog.Instance);
        using ReadTransaction transaction = opened.BeginRead();
        return read(new BoltReader(transaction));
    }
}
