using Netcd.Core.State.Backend;
using Netcd.Storage.Bolt;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>
/// Makes a data directory readable for etcd 3.7 whose log holds <see cref="OldFormEntries"/>: what was committed is applied, as a start of the member would do, and a
/// snapshot is written behind it. Nothing is dropped.
/// </summary>
/// <param name="world">Holds the directory, and lets its member run.</param>
/// <param name="dataDirectory">The data directory.</param>
/// <param name="wal">The directory of its log.</param>
/// <param name="log">Takes messages.</param>
internal sealed class LogRescue(IToolWorld world, string dataDirectory, string wal, ILog log)
{
    /// <inheritdoc cref="StorageMigrationOptions.AssumesCommitted"/>
    public bool AssumesCommitted { get; init; }

    /// <summary>Looks, and does what is needed.</summary>
    /// <exception cref="OfflineException">It cannot be done with this directory alone. Nothing was changed, but for the commit index if the operator vouched for one.</exception>
    /// <exception cref="IOException">A member has it open, or reading or writing failed.</exception>
    public void Run()
    {
        OldFormEntries found = OldFormEntries.Find(world.Disk, wal, AppliedIndex(), log);
        if (found.Last == 0)
        {
            return;
        }

        if (found.Last > found.Committed)
        {
            if (!AssumesCommitted)
            {
                throw new OfflineException(
                    $"etcd 3.7 cannot apply WAL entry {found.Last}. This member is one of {found.Voters} voters and "
                    + $"does not know whether that entry was committed (its commit index is {found.Committed}). If "
                    + "etcd 3.7 has crashed on this directory with \"unmarshal should never fail\", the entry was "
                    + "committed, and you can pass --assume-committed. Otherwise, start all members with netcd once, "
                    + "which repairs their directories");
            }

            Commit(found.Last);
        }

        // A member that stands for what its cluster is takes such a snapshot by itself.
        EtcdMember member = OfflineMember.Run(world, OfflineMember.OptionsFor(dataDirectory) with { WalDirectory = wal }, log, running => running.SnapshotIndex >= found.Last);
        log.Info(
            "wrote a snapshot that covers the entries that etcd 3.7 cannot read",
            [("last-such-entry", found.Last), ("snapshot-index", member.SnapshotIndex)]);
    }

    private void Commit(ulong index)
    {
        IReadOnlyList<WalSnapshotMark> marks = WalReader.ValidSnapshotMarks(world.Disk, wal, log);
        using WriteAheadLog opened = WriteAheadLog.Open(world.Disk, wal, marks.Count == 0 ? default : marks[^1], new WalOptions { Clock = world.Clock }, log, out WalContent content);
        opened.AppendState(content.State with { Commit = index });
        opened.Flush(sync: true);
    }

    private ulong AppliedIndex()
    {
        using BoltDatabase database = OfflineDatabase.Open(world.Disk, OfflineDatabase.PathIn(dataDirectory), log);
        using ReadTransaction transaction = database.BeginRead();
        return new BoltReader(transaction).Number(BucketNames.ConsistentIndex);
    }
}
