using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Reads the database, the WAL and the snapshot files from the disk at a bounded rate, so that damage in data that
/// nobody reads is found while other members still have an intact copy.
/// </summary>
internal sealed class Scrubber(
    MemberOptions options, BootstrappedMember files, WalLoop wal, IWorld world, IntegrityMetrics metrics, ILog log)
{
    private const int SliceBytes = 1 << 20;

    // A member that is restarted every day must still be scrubbed, but not while it is busy starting.
    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(1);

    private readonly PacedTransfer _transfer = new(files.Backend.Pace, world);

    /// <summary>Replaces a damaged WAL or snapshot file.</summary>
    public required LogRenewal Renewal { get; init; }

    /// <summary>Recomputes the fingerprint of the keys after each scrub.</summary>
    public required FingerprintAudit Audit { get; init; }

    /// <summary>Compares the keys with those of members that have no fingerprints, after each scrub.</summary>
    public required DivergenceCheck Divergence { get; init; }

    /// <summary>Saves the key index, without which a member cannot start on a damaged database after a crash.</summary>
    public required Action SaveKeyIndex { get; init; }

    /// <summary>Scrubs at the configured interval, if there is one, until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        TimeSpan pause = options.ScrubInterval < FirstPause ? options.ScrubInterval : FirstPause;
        while (options.ScrubInterval > TimeSpan.Zero)
        {
            await world.Clock.DelayAsync(pause, cancellation);
            long began = world.Clock.GetTimestamp();
            try
            {
                SaveKeyIndex();
                await ScrubAsync(cancellation);
                await Audit.RunAsync(cancellation);
                await Divergence.CompareAllIfNeededAsync(cancellation);
            }
            catch (IOException e)
            {
                metrics.ScrubFailures.Add();
                log.Warn("failed to scrub the data directory; check the disk", [("error", e.Message)]);
            }

            // A scrub that takes longer than the interval is followed by a short pause.
            TimeSpan left = options.ScrubInterval - world.Clock.GetElapsedTime(began);
            pause = left > options.ScrubInterval / 10 ? left : options.ScrubInterval / 10;
        }
    }

    private async Task ScrubAsync(CancellationToken cancellation)
    {
        long began = world.Clock.GetTimestamp();
        int pages = await ScrubDatabaseAsync(cancellation);
        string? segment = await ScrubWalAsync(cancellation);
        List<(string Path, string Problem)> snapshots = await ScrubSnapshotsAsync(cancellation);
        int findings = pages + snapshots.Count + (segment is null ? 0 : 1);
        metrics.Findings.Add(findings);
        if ((segment ?? snapshots.FirstOrDefault().Problem) is { } problem)
        {
            await Renewal.RunAsync(problem, segment is not null, [.. snapshots.Select(s => s.Path)], cancellation);
        }

        metrics.LastScrub.Set(world.Clock.GetUtcNow().ToUnixTimeSeconds());
        log.Info("scrubbed the data directory", [("findings", findings), ("took", world.Clock.GetElapsedTime(began))]);
    }

    private async Task<int> ScrubDatabaseAsync(CancellationToken cancellation)
    {
        int rewritten = 0;
        try
        {
            for (long offset = 0; offset < files.Backend.Size; offset += SliceBytes)
            {
                long size = files.Backend.Size;
                metrics.Progress.Set((double)offset / size);
                rewritten += await world.RunAsync("scrub", () => files.Backend.Scrub(offset, SliceBytes));
                await PaceAsync(Math.Clamp(size - offset, 0, SliceBytes), cancellation);
            }
        }
        finally
        {
            metrics.Progress.Set(1);
        }

        if (rewritten > 0)
        {
            log.Warn(
                "wrote damaged database pages again from their intact copies in memory; check the disk",
                [("pages", rewritten)]);
        }

        return rewritten + files.Backend.Damage.Pages;
    }

    private async Task<string?> ScrubWalAsync(CancellationToken cancellation)
    {
        while (true)
        {
            // A deleted segment looks like damage too. A finding counts only if no renewal has replaced it meanwhile.
            int version = await Renewal.WaitUntilIdleAsync(cancellation);
            string? problem = await ReadWalAsync(cancellation);
            if (problem is null || Renewal.Version == version)
            {
                return problem;
            }
        }
    }

    private async Task<string?> ReadWalAsync(CancellationToken cancellation)
    {
        WalPosition end = await wal.SyncToEndAsync(startsSegment: false, cancellation);
        using WalScrub scrub = await world.RunAsync("scrub", () => new WalScrub(world.Disk, files.WalPath, end));
        try
        {
            while (await world.RunAsync("scrub", () => scrub.Continue(SliceBytes)) is > 0 and var bytes)
            {
                await PaceAsync(bytes, cancellation);
            }

            return null;
        }
        catch (WalException e)
        {
            return e.Message;
        }
    }

    private async Task<List<(string, string)>> ScrubSnapshotsAsync(CancellationToken cancellation)
    {
        var damaged = new List<(string, string)>();
        List<string> paths =
            await world.RunAsync("scrub", () => SnapshotDirectory.PathsIn(world.Disk, files.SnapshotPath).ToList());
        foreach (string path in paths)
        {
            long bytes = 0;
            try
            {
                string? problem =
                    await world.RunAsync("scrub", () => SnapshotDirectory.Scrub(world.Disk, path, out bytes));
                if (problem is not null)
                {
                    damaged.Add((path, problem));
                }
            }
            catch (FileNotFoundException)
            {
                // It has just been purged.
            }

            await PaceAsync(bytes, cancellation);
        }

        return damaged;
    }

    private async Task PaceAsync(long bytes, CancellationToken cancellation)
    {
        metrics.ScrubbedBytes.Add(bytes);
        await _transfer.AdvanceAsync(bytes, cancellation);
        await world.Clock.DelayAsync(TimeSpan.FromSeconds((double)bytes / options.ScrubRate), cancellation);
    }
}
