using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.V2;
using Netcd.Raft;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Finds out whether a running store has every write that a stopped member's data directory holds.</summary>
internal sealed class DataComparison(IDisk disk, string directory)
{
    private static readonly BucketId[] AuthBuckets = [BucketId.Auth, BucketId.AuthRoles, BucketId.AuthUsers];

    private string Snap => directory + "/member/snap";

    private string Wal => directory + "/member/wal";

    /// <summary>Returns why the store may lack a write, or null if it has them all. It only reads.</summary>
    /// <exception cref="IOException">The directory is damaged or cannot be read.</exception>
    public string? FindDoubt(MvccStore store, CancellationToken cancellation)
    {
        if (disk.List(directory) is not ["member"] || BoltDatabase.IsBlank(disk, Snap + "/db")
            || !WriteAheadLog.Exists(disk, Wal))
        {
            return "its files cannot be compared";
        }

        using var database = BoltDatabase.Open(disk, Snap + "/db", new() { ReadOnly = true }, NullLog.Instance);
        using ReadTransaction transaction = database.BeginRead();
        var old = new BoltReader(transaction);
        return CompareHistory(old, store, cancellation)
            ?? (!AuthBuckets.All(bucket => IsContained(bucket, old, store.Backend)) ? "its users or roles differ"
                : WalTail.HasRequestsAfter(disk, Wal, old.Number(BucketNames.ConsistentIndex))
                    ? "its WAL ends with requests that cannot be compared"
                : HasV2Keys() ? "it has v2 keys, which cannot be compared"
                : null);
    }

    // A record that the store has compacted counts as present only if the newest record proves a common history.
    private static string? CompareHistory(BoltReader old, MvccStore store, CancellationToken cancellation)
    {
        MvccView view = store.AcquireView();
        try
        {
            string? Compare(ReadOnlySpan<byte> key, ReadOnlySpan<byte> pair, bool mayBeCompacted)
            {
                cancellation.ThrowIfCancellationRequested();
                _ = RevisionKey.TryRead(key, out Revision wanted, out _);
                byte[]? found = null;
                view.State.Snapshot.ScanRevisions(wanted, view.Revision, (revision, _, stored) =>
                {
                    found = revision == wanted ? stored.ToArray() : null;
                    return false;
                });
                return found is null && wanted.Main <= view.Compacted
                    ? mayBeCompacted ? null : "the cluster has compacted the history that a comparison needs"
                    : found is not null && pair.SequenceEqual(found) ? null
                    : $"the cluster lacks its write at revision {wanted.Main}";
            }

            string? doubt = old.Last(BucketId.Key) is { } last ? Compare(last.Key, last.Value, false) : null;
            old.ForEach(BucketId.Key, (key, pair) => (doubt ??= Compare(key, pair, mayBeCompacted: true)) is null);
            return doubt;
        }
        finally
        {
            view.Release();
        }
    }

    private static bool IsContained(BucketId bucket, BoltReader old, BackendStore current)
    {
        bool isSame = true;
        old.ForEach(bucket, (key, value) => isSame = current.Get(bucket, key) is { } now && value.SequenceEqual(now));
        return isSame;
    }

    private bool HasV2Keys()
    {
        var store = new V2Store();
        WalSnapshotMark start = default;
        IReadOnlyList<WalSnapshotMark> marks = WalReader.ValidSnapshotMarks(disk, Wal, NullLog.Instance);
        if (SnapshotDirectory.FindNewest(disk, Snap, marks) is { } snapshot)
        {
            store.Recover(snapshot.Data.Span);
            start = new(snapshot.Index, snapshot.Term);
        }

        WalContent content = WalReader.ReadAll(disk, Wal, start, NullLog.Instance);
        IEnumerable<Entry> entries =
            content.Entries.Select(static e => new Entry { Type = (EntryType)e.Type, Index = e.Index, Data = e.Data });
        return PendingV2Keys.Exist(store, [.. entries], content.State.Commit);
    }
}
