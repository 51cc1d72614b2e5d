using Netcd.Backup.Catalog;
using Netcd.Backup.Stores;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Startup.Parts;

/// <summary>Looks for the keys of a cluster in the backup location, before a member bootstraps that cluster.</summary>
internal sealed class BackupSurvey(IBackupStore store, ILog log)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    /// <summary>Returns the members that have recorded keys of a cluster, where 0 stands for a client.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public ulong[] Read(ulong cluster) =>
    [
        .. TimelineId.AllIn(store)
            .Where(id => id.ClusterId == cluster && TimelineExtent.Of(Timeline.Read(store, id)).Revision > 1)
            .Select(static id => id.MemberId),
    ];

    /// <summary>Repeats <see cref="Read"/> until it succeeds, because a store that is down may have the data.</summary>
    public async Task<ulong[]> WaitAsync(ulong cluster, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return await Task.Run(() => Read(cluster), cancellation).WaitAsync(cancellation);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                log.Warn(
                    "waiting for the backup location, which must not have this cluster's data if it is bootstrapped; "
                    + "correct the location, or remove --backup-to",
                    [("location", store.Location), ("error", e.Message)]);
            }

            await Task.Delay(RetryDelay, cancellation);
        }
    }
}
