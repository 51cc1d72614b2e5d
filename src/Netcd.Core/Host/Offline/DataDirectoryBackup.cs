using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Apply;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Raft;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>
/// Copies a data directory: newest snapshot, log behind it and database, as those of a cluster of one new member. A member may run on it
/// only when the database is left out. Start the copy with <c>--force-new-cluster</c>. The copy is made under another name and gets its own last: a failure leaves nothing.
/// </summary>
/// <param name="options">What is copied where.</param>
/// <param name="disk">Where the files are.</param>
/// <param name="clock">Time for ids and file names.</param>
/// <param name="log">Takes messages.</param>
internal sealed class DataDirectoryBackup(BackupOptions options, IDisk disk, TimeProvider clock, ILog log)
{
    private const string UnfinishedSuffix = UnfinishedRestore.CopySuffix;
    private const int CopyBlock = 1 << 20;
    private const long NanosecondsPerMillisecond = 1_000_000;

    private readonly BackupIdentity _identity = BackupIdentity.Create(clock);

    /// <summary>Copies.</summary>
    /// <param name="progress">Called with the bytes of the database that are copied, and of all; null: not called.</param>
    /// <exception cref="OfflineException">Directories or files make no sense. Nothing was changed.</exception>
    /// <exception cref="IOException">A member has the directory open, or reading or writing failed. Nothing was changed.</exception>
    public void Run(Action<long, long>? progress = null)
    {
        MemberOutput.RequireWalApart(options.BackupDirectory, options.BackupWalDirectory);
        CheckPlaces();
        string path = OfflineDatabase.PathIn(options.DataDirectory);
        if (options.WithV3)
        {
            OfflineDatabase.RequireIntact(disk, options.DataDirectory, log);
        }

        using BoltDatabase? source = options.WithV3 && disk.FileExists(path) ? OfflineDatabase.Open(disk, path, log) : null;
        IReadOnlyList<WalSnapshotMark> marks = WalReader.ValidSnapshotMarks(disk, options.SourceWal, log);
        RaftSnapshot? snapshot = SnapshotDirectory.FindNewest(disk, options.DataDirectory + "/member/snap", marks);
        WalContent content = WalReader.ReadAll(disk, options.SourceWal, snapshot is null ? default : new(snapshot.Index, snapshot.Term), log);

        disk.CreateDurableDirectory(options.BackupDirectory);
        using var output = new MemberOutput(disk, options.BackupDirectory, UnfinishedSuffix);

        // Another backup may have finished while the source was being read.
        CheckPlaces();
        string snap = output.BeginSnap();
        V2Store v2 = LoadWithoutMembers(snapshot);
        WriteDatabase(snap + "/db", source, snapshot, content.State, v2, progress);
        if (snapshot is not null)
        {
            new SnapshotDirectory(disk, snap, clock, log)
                .Save(snapshot with { ConfState = _identity.ConfState, Data = v2.Save() });
        }

        WriteLog(output.BeginWal(options.BackupWalDirectory), snapshot, content);
        disk.SyncDirectory(snap);
        output.Publish();
    }

    private void CheckPlaces()
    {
        foreach (string needed in (string[])[options.DataDirectory + "/member/snap", options.SourceWal])
        {
            if (!disk.DirectoryExists(needed))
            {
                throw OfflineDatabase.Missing(disk, "open", needed);
            }
        }

        foreach (string place in (string[])[options.BackupDirectory + "/member/snap", options.BackupDirectory + "/member", options.TargetWal])
        {
            if (MemberOutput.ListFinished(disk, place, "wal", UnfinishedSuffix) is { Length: > 0 } names)
            {
                throw new OfflineException($"expected \"{place}\" to be empty, got [{string.Join(' ', names.Select(static name => $"\"{name}\""))}]");
            }
        }
    }

    private V2Store LoadWithoutMembers(RaftSnapshot? snapshot)
    {
        var v2 = new V2Store();
        if (snapshot is not null)
        {
            v2.Recover(snapshot.Data.Span);
            long now = clock.GetUtcNow().ToUnixTimeMilliseconds() * NanosecondsPerMillisecond;
            v2.Delete(MembershipPaths.Members, directory: true, recursive: true, now);
            v2.Delete(MembershipPaths.Removed, directory: true, recursive: true, now);
        }

        return v2;
    }

    private void WriteLog(string path, RaftSnapshot? snapshot, WalContent content)
    {
        var metadata = new WalMetadata(_identity.Member.Id, _identity.ClusterId);
        using WriteAheadLog wal = WriteAheadLog.Create(disk, path, metadata, new WalOptions { Clock = clock }, log);
        if (snapshot is not null)
        {
            wal.SaveSnapshot(new WalSnapshotMark(snapshot.Index, snapshot.Term, _identity.ConfState));
        }

        foreach (WalEntry entry in new BackupEntries(_identity, options.WithV3).Rewrite(content.Entries, snapshot is not null))
        {
            wal.Append(entry.Type, entry.Term, entry.Index, entry.Data.Span);
        }

        wal.AppendState(new WalHardState(content.State.Term, _identity.Member.Id, content.State.Commit));
        wal.Flush(sync: true);
    }

    private void WriteDatabase(string path, BoltDatabase? source, RaftSnapshot? snapshot, WalHardState state, V2Store v2, Action<long, long>? progress)
    {
        if (source is not null)
        {
            using ReadTransaction content = source.BeginRead();
            if (new BoltReader(content).Number(BucketNames.ConsistentIndex) is var applied and > 0 && applied < snapshot?.Index)
            {
                throw new OfflineException(
                    $"the database has applied entry {applied}, but the newest snapshot is at entry {snapshot.Index}; "
                    + "start the member once before the backup");
            }

            CopyImage(content, path, progress);
        }

        using BoltDatabase database = BoltDatabase.Open(disk, path, new BoltOptions { GrowthStep = 0 }, log);
        using WriteTransaction transaction = database.BeginWrite();
        var writer = new BoltWriter(transaction);
        log.Info("Trimming membership information from the backend...");
        transaction.DeleteBucket(BucketNames.Of(BucketId.Members));
        transaction.DeleteBucket(BucketNames.Of(BucketId.MembersRemoved));
        transaction.CreateBucket(BucketNames.Of(BucketId.MembersRemoved));
        new ClusterMembership(_identity.Member.Id, _identity.ClusterId, EtcdRelease.Newest, v2, log).Apply(MembershipChange.Add(_identity.Member), writer);
        writer.Put(BucketId.Meta, BucketNames.ConfState, ConfStateJson.Write(new ConfState { Voters = [_identity.Member.Id] }));
        if (source is null)
        {
            // Nothing behind the snapshot has an effect on it, and etcd wants it not to be behind the snapshot.
            writer.Put(BucketId.Meta, BucketNames.ConsistentIndex, BoltWriter.Number(state.Commit));
            writer.Put(BucketId.Meta, BucketNames.Term, BoltWriter.Number(state.Term));
        }

        transaction.Commit();
    }

    private void CopyImage(ReadTransaction source, string path, Action<long, long>? progress)
    {
        using IDiskFile file = disk.Open(path, OpenMode.CreateNew);
        byte[] block = new byte[CopyBlock];
        long offset = 0;
        for (int read; (read = source.ReadImage(offset, block)) > 0; offset += read)
        {
            file.Write(block.AsSpan(0, read), offset);
            progress?.Invoke(offset + read, source.Size);
        }

        file.Sync();
    }
}
