using System.Collections.Immutable;
using Netcd.Core.Bootstrap.Legacy;
using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Raft;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Creates the files of a new member, or completes those of an interrupted first start.</summary>
internal sealed class FirstStart(MemberFiles files, Markers markers, MemberOptions options, IDisk disk, ILog log)
{
    /// <summary>Creates the WAL, or opens the empty one that an earlier start has created.</summary>
    public WriteAheadLog OpenWal(StartFacts facts, FormedCluster cluster)
    {
        if (facts.Log is { } empty)
        {
            return files.OpenWal(empty);
        }

        files.Prepare();
        markers.Settle(isNewWal: true);
        if (facts.LostData is { HasActed: true } verdict)
        {
            // The operator has moved away the data that this flag protects.
            markers.Write(Marker.LostData, (verdict with { HasActed = false }).ToLines());
        }

        return WriteAheadLog.Create(disk, options.WalPath, cluster.Identity, files.WalOptions, log);
    }

    /// <summary>Deletes the files of a first start that never took part in its cluster.</summary>
    public void Discard()
    {
        log.Info("discarding files from an initial startup that never took part in Raft", [("path", options.WalPath)]);

        // A database without its WAL would be refused after a crash, so the database goes first.
        if (disk.FileExists(options.DatabasePath))
        {
            disk.Delete(options.DatabasePath);
            disk.SyncDirectory(options.SnapshotPath);
        }

        foreach (string name in disk.List(options.WalPath).Reverse().Where(static n => Path.GetExtension(n) == ".wal"))
        {
            disk.Delete($"{options.WalPath}/{name}");
        }

        disk.SyncDirectory(options.WalPath);
    }

    /// <summary>
    /// Bootstraps a cluster from the data of etcd 0.x, after which the member restarts. The snapshot record is written
    /// to the WAL last, so an interrupted import starts over.
    /// </summary>
    public void Import(WriteAheadLog wal, ImmutableArray<Member> members)
    {
        V2Store v2 = new LegacyDirectory(disk, options.DataDirectory, log).Load();
        ClusterMembership membership = files.NewMembership(wal.Metadata, EtcdRelease.V35, v2);
        BackendStore backend = files.OpenBackend();
        ulong last = (ulong)members.Length;
        for (ulong index = 1; index <= last; index++)
        {
            var addition = MembershipChange.Add(members[(int)index - 1]);
            if (index <= backend.ConsistentIndex)
            {
                membership.Apply(addition, null);
                continue;
            }

            using BackendEntry entry = backend.BeginEntry(index, 1);
            membership.Apply(addition, backend);
            entry.Complete();
        }

        backend.Stop();
        byte[] confState = RaftCodec.Encode(new ConfState { Voters = [.. members.Select(static m => m.Id).Order()] });
        files.Snapshots.Save(new RaftSnapshot(1, last, confState, v2.Save()));
        Append(wal, Additions(members));
        wal.AppendState(new WalHardState(1, 0, last));
        wal.SaveSnapshot(new WalSnapshotMark(last, 1, confState));
        wal.Dispose();
    }

    /// <summary>Writes the conf changes that add the initial members: entries 1 to n of term 1, committed from the start.</summary>
    public BootstrappedMember Found(WriteAheadLog wal, ImmutableArray<Member> members, EtcdRelease release)
    {
        Entry[] entries = Additions(members);
        ulong commit = (ulong)entries.Length;
        Append(wal, entries);
        wal.AppendState(new WalHardState(1, 0, commit));
        wal.Flush(sync: true);

        var raftLog = new MemoryStorage();
        raftLog.Append(entries);
        raftLog.SetHardState(new HardState(1, 0, commit));
        return Open(wal, raftLog, release, members, []);
    }

    /// <summary>
    /// Prepares a joining member, which receives all of its state from the leader as entries or a snapshot.
    /// </summary>
    public BootstrappedMember Join(WriteAheadLog wal, EtcdRelease release, ImmutableArray<Member> members, ImmutableArray<Member> remotes) =>
        Open(wal, new MemoryStorage(), release, members, remotes);

    private BootstrappedMember Open(WriteAheadLog wal, MemoryStorage raftLog, EtcdRelease release, ImmutableArray<Member> members, ImmutableArray<Member> remotes)
    {
        V2Store v2 = MemberFiles.NewV2Store(options);
        ClusterMembership membership = files.NewMembership(wal.Metadata, release, v2);
        membership.Announce(members);
        log.Info("starting local member", [("local-member-id", MemberIds.ToText(wal.Metadata.NodeId)), ("cluster-id", MemberIds.ToText(wal.Metadata.ClusterId))]);
        return new BootstrappedMember
        {
            Wal = wal,
            Markers = markers,
            WalPath = options.WalPath,
            Snapshots = files.Snapshots,
            SnapshotPath = options.SnapshotPath,
            Backend = files.OpenBackend(),
            V2 = v2,
            Membership = membership,
            Log = raftLog,
            ConfState = new ConfState(),
            Remotes = remotes,
            CommitIndex = raftLog.LastIndex,
        };
    }

    private static void Append(WriteAheadLog wal, Entry[] entries)
    {
        foreach (Entry entry in entries)
        {
            wal.Append((int)entry.Type, entry.Term, entry.Index, entry.Data.Span);
        }
    }

    private static Entry[] Additions(ImmutableArray<Member> members) => [.. members.Select(static (member, i) => new Entry
    {
        Type = EntryType.ConfChange,
        Term = 1,
        Index = (ulong)i + 1,
        Data = RaftCodec.Encode(MembershipChange.Add(member).ToConfChange(0)),
    })];
}
