using Netcd.Backup.Catalog;
using Netcd.Core.Host.Offline;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Restoring;

/// <summary>Checks a chain by restoring it.</summary>
/// <param name="replay">Restores.</param>
/// <param name="disk">Holds <paramref name="scratch"/>.</param>
/// <param name="scratch">A folder that does not exist; it is made and deleted again.</param>
internal sealed class ChainCheck(ChainReplay replay, IDisk disk, string scratch)
{
    /// <summary>Restores a chain. Where its changes reach the next full copy, both must have the same history.</summary>
    /// <param name="chain">What is checked.</param>
    /// <param name="next">The chain behind it in the list; null for none.</param>
    /// <returns>The hash of what was restored.</returns>
    /// <exception cref="IOException">Store or disk failed, the key is wrong, or a file is damaged.</exception>
    /// <exception cref="OfflineException">A file is missing, or the data is wrong.</exception>
    public HistoryHash Run(Chain chain, Chain? next)
    {
        if (chain.LacksSegment)
        {
            throw new OfflineException($"the file with the changes after revision {chain.LastRevision} is missing");
        }

        if (next is null || next.Timeline != chain.Timeline || chain.Segments is not [.., var last] || last.Last < next.Copy.Position)
        {
            return HashAt(chain, long.MaxValue);
        }

        HistoryHash replayed = HashAt(chain, next.Copy.Position);
        HistoryHash copied = HashAt(next with { Segments = [] }, next.Copy.Position);

        // A client does not see compactions, and hashes depend on them.
        bool isComparable = chain.Timeline.MemberId != 0 || replayed.CompactRevision == copied.CompactRevision;

        // netcd 0.4 may have removed the empty record of a bumped revision between the two copies.
        bool isSame = (replayed.WithoutEmptyRecord ?? replayed.Hash) == (copied.WithoutEmptyRecord ?? copied.Hash);
        return replayed.HashRevision == copied.HashRevision && (!isComparable || isSame)
            ? replayed
            : throw new OfflineException($"the changes lead to HashKV {replayed.Hash} at revision {replayed.HashRevision}, but the next full copy has {copied.Hash} at revision {copied.HashRevision}");
    }

    private HistoryHash HashAt(Chain chain, long position)
    {
        disk.CreateDirectory(scratch);
        try
        {
            replay.WriteTo(scratch + "/db", chain, record => record.Position > position);
            return HistoryHash.Read(disk, scratch + "/db", 0, NullLog.Instance);
        }
        finally
        {
            disk.DeleteDirectory(scratch);
        }
    }
}
