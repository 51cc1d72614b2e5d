using Netcd.Backup.Catalog;
using Netcd.Core.Runtime.World;

namespace Netcd.Backup.Recording;

/// <summary>
/// Cuts the changes of a timeline into segments and uploads them in order. A change carries the time at which the source saw it, which is only
/// true while the source keeps up: so the cluster is asked before each cut, and a segment claims only the time that was confirmed.
/// </summary>
internal sealed class SegmentWriter(
    RecordingContext context, TimelineId timeline, ChangeBuffer changes, TimelineFiles files, FullCopyWriter copies)
{
    private const int IntervalsPerIdleSegment = 12;

    // Long enough for an election.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CutPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxClockStep = TimeSpan.FromSeconds(2);

    // A cut without blocks is not written: it only moves the status on, once everything before it is stored.
    private readonly CutQueue _cuts = new();
    private Task _uploading = Task.CompletedTask;
    private long _position = changes.Start;
    private DateTimeOffset _from = timeline.Began;
    private DateTimeOffset _confirmed = timeline.Began;

    private TimeSpan Interval => context.Schedule.Interval;

    /// <summary>Runs until the buffer is closed and stored. After a stop, the store gets one more try.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        bool isCurrent = true;
        while (changes.ClosedBecause is null)
        {
            await changes.Due.WaitAtMostAsync((isCurrent && context.Status.Revision > 0) || Interval < RetryPause ? Interval : RetryPause, context.World.Clock);
            CheckClock();
            isCurrent = changes.ClosedBecause is null && await ConfirmAsync(stop);
            CutAndUpload();
        }

        if (!stop.IsCancellationRequested)
        {
            context.Status.Gap(changes.ClosedBecause);
        }

        if (changes.ConfirmedAtStop is { } end && end > _confirmed && end - _confirmed <= Interval + MaxSilence)
        {
            _confirmed = end;
        }

        Cut(endsPeriod: true);
        await _uploading;

        // Changes without a copy cannot be restored, so they must not delay the next timeline.
        while (!await TryUploadAsync() && copies.HasCopy && !stop.IsCancellationRequested)
        {
            await context.PauseAsync(Interval, stop);
        }
    }

    private void CheckClock()
    {
        TimeSpan step = context.World.Clock.GetUtcNow() - changes.Now;
        if (step.Duration() > MaxClockStep)
        {
            changes.Close($"the clock has jumped by {step.TotalSeconds:0} seconds");
        }
    }

    private async Task<bool> ConfirmAsync(CancellationToken stop)
    {
        DateTimeOffset asked = changes.Now;
        Task<bool> answer = context.Source.CatchUpAsync(changes, stop);
        bool isCurrent;
        try
        {
            isCurrent = await UploadWhileWaitingAsync(answer) && await answer && changes.ClosedBecause is null;
        }
        catch (OperationCanceledException)
        {
            return false;
        }

        bool isLate = changes.Now - _confirmed > Interval + MaxSilence;
        context.Status.Note("reach the cluster", isLate && !isCurrent ? "no leader confirms that the backup is up to date" : null);
        if (isCurrent && isLate)
        {
            context.Status.Gap(
                $"no contact with the cluster since {BackupTime.Show(_confirmed)}; "
                + "that period can be restored by revision, not by time");
            Cut(endsPeriod: true);
            _from = _confirmed = changes.Now;
        }
        else if (isCurrent)
        {
            _confirmed = asked;
        }

        return isCurrent;
    }

    /// <summary>Under a bulk load, the buffer would overflow before the cluster has responded.</summary>
    /// <returns>Whether the response came in time.</returns>
    private async Task<bool> UploadWhileWaitingAsync(Task answer)
    {
        for (DateTimeOffset limit = changes.Now + AnswerLimit; changes.Now < limit;)
        {
            if (await answer.WaitAtMostAsync(CutPause, context.World.Clock))
            {
                return true;
            }

            if (changes.Due.IsCompleted && changes.ClosedBecause is null)
            {
                CutAndUpload();
            }
        }

        return false;
    }

    private void CutAndUpload()
    {
        Cut(endsPeriod: false);
        _uploading = _uploading.IsCompleted ? TryUploadAsync() : _uploading;
    }

    private void Cut(bool endsPeriod)
    {
        (long position, long revision, ReadOnlyMemory<byte>[] blocks) = changes.Cut();
        var segment = new Segment(_position, position, revision, _from, _confirmed);

        // If the timeline ends without a copy, an empty segment still shows a restore how far the cluster had come.
        if (blocks.Length > 0 || (endsPeriod && !copies.HasCopy)
            || _confirmed - _from > (endsPeriod ? TimeSpan.Zero : Interval * IntervalsPerIdleSegment))
        {
            _cuts.Enqueue((segment, blocks));
            (_position, _from) = (position, _confirmed);
        }
        else if (_cuts.IsEmpty)
        {
            _cuts.Enqueue((segment, null));
        }
    }

    private Task<bool> TryUploadAsync() => context.Status.TryAsync("store changes", UploadAsync, CancellationToken.None);

    private async Task UploadAsync()
    {
        while (_cuts.TryPeek(out var cut))
        {
            if (cut.Blocks is { } blocks)
            {
                await files.WriteAsync(cut.Segment, blocks);
                changes.Release(blocks);
            }

            _cuts.TryDequeue(out _);
            files.StoredPosition = cut.Segment.Last;
            if (copies.HasCopy)
            {
                context.Status.Saved(cut.Segment.Revision, changes.Now - cut.Segment.To);
            }
        }
    }
}
