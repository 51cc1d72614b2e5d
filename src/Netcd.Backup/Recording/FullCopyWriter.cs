using Netcd.Backup.Catalog;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Recording;

/// <summary>
/// Takes the full copies of a timeline, verifies each, and only then lets old ones expire. Between copies, it ends the
/// timeline if a file that a restore needs is lost.
/// </summary>
internal sealed class FullCopyWriter(
    RecordingContext context, TimelineId timeline, ChangeBuffer changes, TimelineFiles files)
{
    private const int MaxDoublings = 6;

    private static readonly TimeSpan AccessPollInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AccessCopyInterval = TimeSpan.FromMinutes(1);

    private volatile StoredCopy? _newest;
    private bool _isAccessOutdated;
    private DateTimeOffset _nextAccessCopy;
    private StoredCopy? _unverified;
    private bool _isExpiryDue;
    private bool _hasSeenDamage;

    /// <summary>Whether the store has a copy that the changes can be applied to. Thread-safe.</summary>
    public bool HasCopy => _newest is not null;

    /// <summary>The newest copy that was verified, or null. Thread-safe.</summary>
    public FullCopy? Newest => _newest?.Copy;

    /// <summary>Runs until it is cancelled; never throws.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        BackupSchedule schedule = context.Schedule;
        int failures = 0;
        bool hasOutlivedRetention = false;
        while (!cancellation.IsCancellationRequested && changes.ClosedBecause is null)
        {
            failures = await context.Status.TryAsync("full copy", () => CopyIfDueAsync(cancellation), cancellation) ? 0 : failures + 1;
            if (!hasOutlivedRetention && changes.Now - timeline.Began > schedule.Keep)
            {
                // The time before this timeline did not count, so earlier ones may have expired only now.
                (hasOutlivedRetention, _isExpiryDue) = (true, _isExpiryDue || !_hasSeenDamage);
            }

            if (_isExpiryDue && failures == 0 && _newest is { } verified)
            {
                _isExpiryDue = !await files.TryExpireAsync(verified.Copy, cancellation);
            }

            TimeSpan backoff = schedule.Interval * (1 << Math.Clamp(failures - 1, 0, MaxDoublings));
            await (failures == 0 && context.Source.MissesAccessChanges
                ? PollAccessAsync(cancellation)
                : context.PauseAsync(failures == 0 ? schedule.CheckInterval : backoff, cancellation));
        }
    }

    /// <summary>Waits until the next check is due, or until users or roles need a full copy.</summary>
    private async Task PollAccessAsync(CancellationToken cancellation)
    {
        TimeSpan interval = context.Schedule.CheckInterval;
        for (DateTimeOffset end = changes.Now + interval;
            changes.Now < end && !_isAccessOutdated && !cancellation.IsCancellationRequested;)
        {
            await context.PauseAsync(interval < AccessPollInterval ? interval : AccessPollInterval, cancellation);
            if (changes.Now >= _nextAccessCopy && await context.Source.HasAccessChangedAsync(cancellation))
            {
                (_isAccessOutdated, _nextAccessCopy) = (true, changes.Now + AccessCopyInterval);
            }
        }
    }

    private async Task CopyIfDueAsync(CancellationToken cancellation)
    {
        if (_newest is { } last)
        {
            bool IsDue() => _isAccessOutdated || changes.Now - last.Copy.Time >= context.Schedule.FullInterval;
            try
            {
                await RequireCompleteAsync(last);
                _isExpiryDue |= await files.HasNewTimelinesAsync() && !_hasSeenDamage;
            }
            catch (IOException e) when (HasCopy && IsDue())
            {
                // A new copy does not depend on the files that could not be checked.
                context.Log.Warn("failed to check the backup before a full copy", [("error", e.Message)]);
            }

            if (!IsDue())
            {
                return;
            }
        }

        // If the store fails while a copy is read back, the next attempt reads the same copy again.
        _unverified ??= await WriteAsync(cancellation);
        if (_unverified is not { Copy: var copy } stored)
        {
            return;
        }

        await files.StorePeriodAsync();
        bool isSound = await files.VerifyAsync(copy, stored.Transfer, cancellation);
        _unverified = null;
        if (!isSound)
        {
            throw new IOException($"{context.Archive.Store.Location} lost or damaged {timeline.PathOf(copy.Name)}");
        }

        (_newest, _isExpiryDue, _isAccessOutdated) = (stored, !_hasSeenDamage, false);
        if (context.OnCopySaved is { } onSaved)
        {
            await context.InBackgroundAsync(onSaved);
        }

        context.Log.Info("saved a full backup", [("timeline", timeline.Name), ("revision", copy.Revision), ("size-bytes", copy.Size), ("took", changes.Now - copy.Time)]);
    }

    private async Task RequireCompleteAsync(StoredCopy last)
    {
        if (!await files.IsCompleteAsync(last.Copy, last.Before))
        {
            string reason = $"a file of timeline {timeline.Name} has vanished from the store";
            long reached = Math.Max(last.Copy.Revision, files.LastSegment?.Revision ?? 0);
            context.Status.OnLoss(new(timeline, BackupLoss.MissingFile, last.Copy.Revision, reached), reason);
            _newest = null;
            changes.Close(reason);

            // This marks the backup as failing until the next timeline has a copy.
            context.Status.Note("full copy", reason);
            throw new IOException(reason);
        }
    }

    /// <returns>Null when the timeline has ended: the image may not belong to it.</returns>
    private async Task<StoredCopy?> WriteAsync(CancellationToken cancellation)
    {
        Segment? before = files.LastSegment;
        bool isCurrent = await context.Source.CatchUpAsync(changes, cancellation);
        using SourceImage? image = isCurrent ? await context.Source.OpenImageAsync(cancellation) : null;
        if (changes.ClosedBecause is not null)
        {
            return null;
        }

        if (image is null || image.Position < (before?.Last ?? changes.Start))
        {
            throw new IOException("the member has lost contact with its cluster");
        }

        var copy = new FullCopy(image.Position, image.Revision, changes.Now, image.Size);
        await files.StoreLineageAsync(image, _newest?.Copy);
        try
        {
            if (_hasSeenDamage)
            {
                // Damage shows only after the last block. A dry run avoids uploading the database on every retry.
                await context.InBackgroundAsync(() => _ = image.Blocks(cancellation).Count());
                _hasSeenDamage = false;
            }

            await files.WriteAsync(copy.Name, image.Blocks(cancellation));
        }
        catch (InvalidDataException)
        {
            _hasSeenDamage = true;
            if (HasCopy || await WriteRebuiltAsync(image, copy, cancellation) is not { } rebuilt)
            {
                throw;
            }

            copy = rebuilt;
        }

        return new(copy, before, image.Transfer);
    }

    private async Task<FullCopy?> WriteRebuiltAsync(SourceImage damaged, FullCopy copy, CancellationToken cancellation)
    {
        SourceImage? built = null;
        if (damaged.ScratchPath is { } path)
        {
            var builder = new RebuiltImage(context, timeline, path);
            await context.InBackgroundAsync(() => built = builder.Build(damaged, cancellation));
        }

        using SourceImage? image = built;
        if (image is null)
        {
            return null;
        }

        copy = copy with { Size = image.Size };
        await files.WriteAsync(copy.Name, image.Blocks(cancellation));
        context.Log.Warn(
            "the database is damaged, so its full copy was rebuilt from the earlier backup",
            [("timeline", timeline.Name), ("revision", copy.Revision)]);
        return copy;
    }

    /// <param name="Copy">The copy.</param>
    /// <param name="Before">The last segment that was stored before the copy was taken, or null.</param>
    /// <param name="Transfer">Paces the verification of the copy, unless it is null.</param>
    private sealed record StoredCopy(FullCopy Copy, Segment? Before, PacedTransfer? Transfer);
}
