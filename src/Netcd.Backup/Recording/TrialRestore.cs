using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.Core.Host.Offline;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.V2;
using Netcd.Storage.Disk;

namespace Netcd.Backup.Recording;

/// <summary>Restores or reads one chain beside a running member, and yields to its clients. Calls block.</summary>
internal sealed class TrialRestore(
    BackupArchive archive, Chain chain, MemberBackupSource member, IWorld world, CancellationToken cancellation)
{
    private const long MinReservedBytes = 512 << 20;
    private const long BytesBetweenChecks = 4 << 20;

    // A scan needs about 200 bytes for each record, so this gives it a fiftieth of the memory.
    private const long MemoryPerRecord = 10_000;

    private readonly PacedTransfer _transfer = member.NewTransfer(world);
    private long _done;

    /// <summary>The disk space that a restore has lacked, or 0.</summary>
    public long MissingBytes { get; private set; }

    // The member must still be able to grow and to defragment its database.
    private long ReservedBytes => Math.Max(member.DatabaseSize, MinReservedBytes);

    /// <summary>Returns the digest of the restored data at a position, or null if the disk has no room.</summary>
    /// <exception cref="IOException">The store or the disk failed, or a file is missing or damaged.</exception>
    /// <exception cref="OfflineException">The database in the copy is damaged.</exception>
    public DataDigest? Restore(long position)
    {
        long maxRecords = Math.Max(10_000, world.AvailableMemory / MemoryPerRecord);
        var records = new ReplacedRecords(world.Disk, member.ProofPath + "-keys", maxRecords, Advance);
        var replay = new ChainReplay(archive, world.Disk, OnProgress) { Bounded = records };
        DataDigest digest = default;
        try
        {
            world.Disk.Delete(member.ProofPath);
            RequireRoom(Math.Max(chain.Copy.Size, member.DatabaseSize));
            V2Store v2 = replay.Replay(member.ProofPath, chain, record => record.Position > position, restored =>
            {
                var reader = new BoltReader(restored);
                digest = DataDigest.Of(records.FingerprintOf(reader), reader);
            }).V2;
            return digest.With(member.HasV2 ? v2.View : null, isShortened: true);
        }
        catch (IOException) when (MissingBytes > 0)
        {
            return null;
        }
        finally
        {
            world.Disk.TryDelete(member.ProofPath);
        }
    }

    /// <summary>Reads and authenticates every file, which needs no disk space.</summary>
    /// <exception cref="IOException">The store failed, or a file is missing or damaged.</exception>
    public void Read()
    {
        foreach (ReadOnlyMemory<byte> block in archive.Read(chain.Timeline.PathOf(chain.Copy.Name)))
        {
            Advance(block.Length);
        }

        foreach (ChangeRecord change in archive.ReadChanges(chain.Segments.Select(s => chain.Timeline.PathOf(s.Name))))
        {
            Advance(change.Size);
        }
    }

    private void Advance(long bytes)
    {
        cancellation.ThrowIfCancellationRequested();
        _transfer.Advance(bytes);
    }

    private void OnProgress(long done, long total)
    {
        Advance(Math.Max(0, done - _done));
        if (done / BytesBetweenChecks != _done / BytesBetweenChecks)
        {
            RequireRoom(0);
        }

        _done = done;
    }

    private void RequireRoom(long bytes)
    {
        long? free = world.Disk.FreeBytes(DiskExtensions.ParentOf(member.ProofPath));
        if (bytes + ReservedBytes - free is > 0 and long lack)
        {
            MissingBytes = lack;
            throw new IOException("the data volume has no room for a restore");
        }
    }
}
