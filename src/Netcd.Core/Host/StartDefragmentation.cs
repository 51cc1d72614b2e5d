using Netcd.Core.State.Backend;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host;

/// <summary>Defragments the database at startup if that frees enough space.</summary>
internal static class StartDefragmentation
{
    private const long Megabyte = 1 << 20;

    /// <summary>Defragments if the threshold is not 0 and at least that many megabytes are free.</summary>
    public static async Task RunAsync(BackendStore backend, ulong thresholdMegabytes, ILog log)
    {
        long threshold = (long)Math.Min(thresholdMegabytes, long.MaxValue / Megabyte) * Megabyte;
        long free = backend.Size - backend.SizeInUse;
        if (threshold == 0)
        {
            return;
        }

        if (free < threshold)
        {
            log.Info("Skipping defragmentation", [("current-db-size-bytes", backend.Size), ("current-db-size-in-use-bytes", backend.SizeInUse), ("experimental-bootstrap-defrag-threshold-bytes", threshold)]);
            return;
        }

        await backend.DefragmentAsync();
    }
}
