using Netcd.Core.Bootstrap;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Mvcc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>Recomputes the fingerprint from the stored records, because members compare only the running one.</summary>
/// <remarks>
/// A mismatch does not say whether the records or the key index are wrong. The member therefore restarts to build the
/// index from the records, and the comparison with the other members then judges those.
/// </remarks>
internal sealed class FingerprintAudit(MemberOptions options, MvccStore store, IWorld world, ILog log)
{
    private const int StepBytes = 1 << 20;

    /// <summary>Asks the host to restart the member.</summary>
    public required Action<Exception> Restart { get; init; }

    /// <summary>Reads all records at the rate of a scrub.</summary>
    /// <exception cref="IOException">The database is damaged.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        // The second scan keeps a passing fault of the first from causing a restart.
        if (await FindMismatchAsync(cancellation) is null || await FindMismatchAsync(cancellation) is not { } revision)
        {
            return;
        }

        log.Error(
            "the stored keys differ from what this member wrote; check its memory and disk", [("revision", revision)]);
        if (options.OnlyReportsDivergence)
        {
            return;
        }

        while (store.IsSavingCheckpoint)
        {
            await world.Clock.DelayAsync(options.HeartbeatInterval, cancellation);
        }

        await world.RunAsync("scrub", () => world.Disk.Delete(MemberFiles.KeyIndexPath(options)));
        Restart(new MemberRestartException(RestartReason.KeyIndex, "the key index must be built again"));
    }

    /// <returns>The revision at which the fingerprints differ, or null.</returns>
    private async Task<long?> FindMismatchAsync(CancellationToken cancellation)
    {
        // Clients can write faster than a scrub reads, so the scan gives up instead of following them forever.
        var scan = new FingerprintScan(store);
        long steps = (4 * store.Backend.Size / StepBytes) + 16;
        while (scan.Result is null && steps-- > 0 && !store.Backend.Damage.IsFound)
        {
            long bytes = await world.RunAsync("scrub", () => scan.Step(StepBytes));
            await world.Clock.DelayAsync(TimeSpan.FromSeconds((double)bytes / options.ScrubRate), cancellation);
        }

        return scan.Result is var (revision, running, recomputed) && running != recomputed ? revision : null;
    }
}
