using Netcd.Backup.Stores;
using Netcd.Core.Bootstrap;
using Netcd.Core.Runtime.World;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Catalog;

/// <summary>Looks for the keys of a cluster in the backup location, before a member bootstraps that cluster.</summary>
/// <param name="store">The location.</param>
/// <param name="world">Runs the attempts of a real start. It is null for a dry run, which makes only one.</param>
/// <param name="log">Receives each failure.</param>
internal sealed class BackupSurvey(IBackupStore store, IWorld? world, ILog log) : IEarlierBackups
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    /// <summary>Repeats the listing until it succeeds, because a store that is down may have the data.</summary>
    public async Task<ulong[]> FindRecordersAsync(ulong cluster, CancellationToken cancellation)
    {
        while (world is not null)
        {
            try
            {
                Task<ulong[]> listing = world.RunAsync("backup survey", () => Read(cluster));
                await listing.WaitOrCancelAsync(cancellation);
                return await listing;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                log.Warn(
                    "waiting for the backup location, which must not have this cluster's data if it is bootstrapped; "
                    + "correct the location, or remove --backup-to",
                    [("location", store.Location), ("error", e.Message)]);
            }

            await Task.Delay(RetryDelay, world.Clock, cancellation);
        }

        return Read(cluster);
    }

    private ulong[] Read(ulong cluster) =>
    [
        .. TimelineId.AllIn(store)
            .Where(id => id.ClusterId == cluster && TimelineExtent.Of(Timeline.Read(store, id)).Revision > 1)
            .Select(static id => id.MemberId),
    ];
}
