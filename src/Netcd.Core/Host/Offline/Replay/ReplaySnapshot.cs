using Netcd.Core.Bootstrap;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline.Replay;

/// <summary>A snapshot or a database that is open for reading, without a lock.</summary>
internal sealed class ReplaySnapshot : IDisposable
{
    private readonly BoltDatabase _database;
    private readonly ReadTransaction _read;

    /// <exception cref="OfflineException">The file is missing, or is not a database.</exception>
    public ReplaySnapshot(IDisk disk, string path)
    {
        _database = OfflineDatabase.Open(new ReadOnlyDisk(disk), path, NullLog.Instance);
        _read = _database.BeginRead();
        Reader = new BoltReader(_read);
    }

    public BoltReader Reader { get; }

    public string Path => _database.Path;

    public long Size => _database.Size;

    /// <summary>The index of the last applied entry.</summary>
    public ulong Index => Reader.Number(BucketNames.ConsistentIndex);

    /// <inheritdoc cref="StoredDatabase.TermIn"/>
    public ulong Term => StoredDatabase.TermIn(Reader);

    /// <summary>The revision of the last compaction, or 0.</summary>
    public long Compacted => Math.Max(0, Math.Max(
        CompactionMeta.Read(Reader, CompactionMeta.Scheduled), CompactionMeta.Read(Reader, CompactionMeta.Finished)));

    /// <summary>The current revision.</summary>
    public long Revision => Math.Max(
        Compacted, OpenHistory() is var cursor && cursor.Last() ? RevisionAt(cursor).Main : 1);

    /// <summary>The IDs of the present and the former members.</summary>
    public IReadOnlySet<ulong> MemberIds
    {
        get
        {
            MembershipView view = MembershipReader.FromBackend(Reader);
            return view.Removed.Union(view.Members.Select(static member => member.Id));
        }
    }

    /// <summary>Decodes the position of a cursor from <see cref="OpenHistory"/>.</summary>
    public static (long Main, bool IsDeletion) RevisionAt(BoltCursor cursor) =>
        RevisionKey.TryRead(cursor.Key, out Revision revision, out bool isTombstone)
            ? (revision.Main, isTombstone)
            : throw new InvalidDataException("bucket \"key\" holds a key that is not a revision");

    /// <summary>Opens a cursor on the changes of all keys, in the order of their revisions.</summary>
    public BoltCursor OpenHistory() => _read.TryGetBucket(BucketNames.Of(BucketId.Key), out ReadBucket bucket)
        ? bucket.OpenCursor()
        : throw new OfflineException($"{Path} is not a snapshot of etcd, because it has no bucket \"key\"");

    public void Dispose()
    {
        _read.Dispose();
        _database.Dispose();
    }
}
