using Netcd.Backup.Stores;
using Netcd.Core.Bootstrap;
using Netcd.Core.Runtime.World;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Catalog;

/// <summary>Looks for keys in the backup location, before a member bootstraps a cluster.</summary>
/// <param name="store">The location.</param>
/// <param name="world">Runs the attempts of a real start. It is null for a dry run, which makes only one.</param>
/// <param name="log">Receives each failure.</param>
internal sealed class BackupSurvey(IBackupStore store, IWorld? world, ILog log) : IEarlierBackups
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    /// <summary>Repeats the listing until it succeeds, because a store that is down may have the data.</summary>
    public async Task<(ulong[] Recorders, long Revision)> FindAsync(CancellationToken cancellation)
    {
        while (world is not null)
        {
            try
            {
                Task<(ulong[], long)> listing = world.RunAsync("backup survey", Read);
                await listing.WaitOrCancelAsync(cancellation);
                return await listing;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                log.Warn(
                    "waiting for the backup location, which must have no keys if a cluster is bootstrapped; "
                    + "correct the location, or remove --backup-to",
                    [("location", store.Location), ("error", e.Message)]);
            }

            await Task.Delay(RetryDelay, world.Clock, cancellation);
        }

        return Read();
    }

    private (ulong[] Recorders, long Revision) Read()
    {
        BackupCatalog catalog = BackupCatalog.Read(store).Decided();
        ulong[] recorders =
            [.. catalog.Extents.Where(static extent => extent.Revision > 1).Select(static e => e.Id.MemberId)];

        // If files are missing, the restore itself names them, and the moments that are left.
        return (recorders, catalog.NewestRevision);
    }
}
