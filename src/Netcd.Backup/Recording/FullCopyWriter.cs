using Netcd.Backup.Catalog;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Recording;

/// <summary>Takes the full copies of a timeline, reads each back, and only then lets old ones expire.</summary>
internal sealed class FullCopyWriter(RecordingContext context, TimelineId timeline, ChangeBuffer changes)
{
    private const int IntervalsPerCheck = 12;
    private const int MaxDoublings = 6;

    private volatile FullCopy? _newest;

    /// <summary>Whether the store has a copy that the changes can be applied to. Thread-safe.</summary>
    public bool HasCopy => _newest is not null;

    /// <summary>Runs until it is cancelled; never throws.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        BackupSchedule schedule = context.Schedule;
        TimeSpan usualPause = TimeSpan.FromTicks(Math.Min(schedule.Interval.Ticks * IntervalsPerCheck, schedule.FullInterval.Ticks));
        int failures = 0;
        while (!cancellation.IsCancellationRequested && changes.ClosedBecause is null)
        {
            failures = await context.Status.TryAsync("full copy", () => CopyIfDueAsync(cancellation), cancellation) ? 0 : failures + 1;
            await context.PauseAsync(failures == 0 ? usualPause : schedule.Interval * (1 << Math.Min(failures - 1, MaxDoublings)), cancellation);
        }
    }

    private async Task CopyIfDueAsync(CancellationToken cancellation)
    {
        if (_newest is { } last && changes.Now - last.Time < context.Schedule.FullInterval && await IsStillThereAsync(last))
        {
            return;
        }

        if (await WriteAsync(cancellation) is not { } copy)
        {
            return;
        }

        await context.InBackgroundAsync(() => ReadBack(timeline.PathOf(copy.Name), cancellation));
        _newest = copy;
        context.Log.Info("saved a full backup", [("timeline", timeline.Name), ("revision", copy.Revision), ("size-bytes", copy.Size), ("took", changes.Now - copy.Time)]);
        var retention = new Retention(context.Schedule.Keep, context.Schedule.KeepWeekly);
        await context.Status.TryAsync("delete expired files", () => context.InBackgroundAsync(() => retention.Apply(context.Archive.Store, timeline, copy.Time)), cancellation);
    }

    /// <returns>Null when the timeline has ended: the image may not belong to it.</returns>
    private async Task<FullCopy?> WriteAsync(CancellationToken cancellation)
    {
        bool isCurrent = await context.Source.CatchUpAsync(changes, cancellation);
        using SourceImage? image = isCurrent ? await context.Source.OpenImageAsync(cancellation) : null;
        if (changes.ClosedBecause is not null)
        {
            return null;
        }

        if (image is null || image.Position < changes.Start)
        {
            throw new IOException("the member is out of touch with its cluster");
        }

        var copy = new FullCopy(image.Position, image.Revision, changes.Now, image.Size);
        await context.WriteAsync(timeline.PathOf(copy.Name), image.Blocks(cancellation));
        return copy;
    }

    private void ReadBack(string name, CancellationToken cancellation)
    {
        try
        {
            foreach (ReadOnlyMemory<byte> _ in context.Archive.Read(name))
            {
                cancellation.ThrowIfCancellationRequested();
            }
        }
        catch (IOException)
        {
            // A restore would prefer it to the sound copy before it.
            context.Archive.Store.Delete(name);
            throw;
        }
    }

    private async Task<bool> IsStillThereAsync(FullCopy copy)
    {
        try
        {
            await context.InBackgroundAsync(() => context.Archive.Store.Read(timeline.PathOf(copy.Name), 0, new byte[1]));
            return true;
        }
        catch (FileNotFoundException)
        {
            _newest = null;
            context.Status.Gap("the newest full copy has vanished from the store");
            return false;
        }
    }
}
