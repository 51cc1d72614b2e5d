using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Backup.Recording;

/// <summary>A continuous backup: records one timeline, and begins the next whenever changes were missed.</summary>
internal sealed class BackupRecorder(IBackupSource source, BackupArchive archive, BackupSchedule schedule, IWorld world, MetricRegistry metrics, ILog log)
{
    private const string KeyStep = "read the backup key file";
    private const string BeginStep = "begin a timeline";

    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConfirmLimit = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxRetryPause = TimeSpan.FromSeconds(5);

    private volatile RecordingContext _context =
        new(source, archive.WithUnencrypted(), schedule, new BackupStatus(world.Clock, metrics, log), world, log);

    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private volatile ChangeBuffer? _changes;
    private volatile BackupKey? _newKey;

    /// <summary>How it is doing.</summary>
    public BackupStatus Status => _context.Status;

    /// <summary>Reads the key file again, so that a changed one is noticed.</summary>
    public required Func<BackupKey> ReadKey { get; init; }

    /// <summary>Opens the location again, for the proofs of a member's backup.</summary>
    public required Func<IBackupStore> OpenStore { get; init; }

    /// <inheritdoc cref="RecordingContext.OnCopySaved"/>
    public Action? OnCopySaved { get; init; }

    private bool HasOtherKey => _newKey?.IsSameAs(_context.Archive.Key) == false;

    /// <summary>Begins to record. Once.</summary>
    public void Start()
    {
        _context = _context with { OnCopySaved = OnCopySaved };
        if (_context.Archive.Store is S3Store store)
        {
            _context.Log.Info("chose the credentials for S3", [("source", store.CredentialSource)]);
        }

        _running = RunAsync(_stop.Token);
    }

    /// <summary>Stores the last changes and ends, within five seconds.</summary>
    public async Task StopAsync()
    {
        await ConfirmEndAsync().WaitAtMostAsync(ConfirmLimit, _context.World.Clock);
        _stop.Cancel();
        if (!await _running.WaitAtMostAsync(StopLimit - ConfirmLimit, _context.World.Clock))
        {
            Status.Note("stop", "the last changes could not be uploaded before the timeout");
        }
    }

    /// <summary>Without this, the time since the last upload could be restored only by revision.</summary>
    private async Task ConfirmEndAsync()
    {
        if (_changes is { ClosedBecause: null, Now: var asked } changes)
        {
            await Status.TryAsync("stop", ConfirmAsync, _stop.Token);
        }

        async Task ConfirmAsync()
        {
            if (await _context.Source.CatchUpAsync(changes, _stop.Token))
            {
                changes.ConfirmAtStop(asked);
            }
        }
    }

    private async Task RunAsync(CancellationToken stop)
    {
        // Partly filled blocks can take up to twice the bytes that are counted.
        long backlog = _context.World.BytesOf(MemoryPlan.BackupBacklog, _context.Schedule.MaxBacklogBytes);
        Task watching = _context.Archive.Key == BackupKey.None ? Task.CompletedTask : WatchKeyAsync(stop);
        for (TimelineStart? start = null; !stop.IsCancellationRequested;)
        {
            if (HasOtherKey)
            {
                var rekeyed = new BackupArchive(_context.Archive.Store, _newKey!);
                _context = _context with { Archive = rekeyed.WithUnencrypted() };
            }

            var changes = new ChangeBuffer(_context.World.Clock, backlog);
            async Task BeginAsync() => start = await TimelineStart.BeginAsync(_context, changes, start, stop);
            if (!await Status.TryAsync(BeginStep, BeginAsync, stop) || !await TryRecordAsync(start!, stop))
            {
                changes.Close("the timeline has failed");
                TimeSpan interval = _context.Schedule.Interval;
                await _context.PauseAsync(interval < MaxRetryPause ? interval : MaxRetryPause, stop);
            }
        }

        await watching;
    }

    /// <summary>Otherwise, the key in memory would be the only copy, and the next restart would lose it.</summary>
    private async Task WatchKeyAsync(CancellationToken stop)
    {
        while (true)
        {
            await _context.PauseAsync(_context.Schedule.CheckInterval, stop);
            if (stop.IsCancellationRequested)
            {
                return;
            }

            BackupKey known = _newKey ?? _context.Archive.Key;
            await Status.TryAsync(
                KeyStep, () => _context.InBackgroundAsync(() => _newKey = ReadKey()), stop, FailureCause.Key);
            if (_newKey?.IsSameAs(known) == false)
            {
                Status.OnKeyChanged();
            }

            if (HasOtherKey)
            {
                _changes?.Close("the backup key has changed");
            }
        }
    }

    private Task ProveAsync(TimelineStart start, TimelineFiles files, FullCopyWriter copies, CancellationToken ended)
    {
        if (_context is not { Source: MemberBackupSource member, Schedule.ProofInterval.Ticks: > 0 })
        {
            return Task.CompletedTask;
        }

        Status.Proof.Enable(_context.Schedule.ProofInterval);
        return new BackupProof(_context, member, start, files, copies)
        {
            OpenAfresh = () => new(OpenStore(), ReadKey()),
        }.RunAsync(ended);
    }

    private async Task<bool> TryRecordAsync(TimelineStart start, CancellationToken stop)
    {
        (TimelineId id, ChangeBuffer changes, Lineage lineage) = start;
        _context.Log.Info("began a backup timeline", [("location", _context.Archive.Store.Location), ("timeline", id.Name)]);
        using CancellationTokenRegistration stopping = stop.Register(() => changes.Close("stopped"));
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        _changes = changes;
        var files = new TimelineFiles(_context, id, changes, lineage);
        var copies = new FullCopyWriter(_context, id, changes, files);
        Task copying = copies.RunAsync(ended.Token);
        Task proving = ProveAsync(start, files, copies, ended.Token);
        try
        {
            await new SegmentWriter(_context, id, changes, files, copies).RunAsync(stop);
            return true;
        }
        catch (Exception e)
        {
            // No failure may end the recorder, or the backup would stop without a sign.
            Status.Gap(e.Message);
            Status.Note(BeginStep, e.Message, e.Cause());
            return false;
        }
        finally
        {
            ended.Cancel();
            await copying;
            await proving;
            if (_context.Source.IsOutvoted)
            {
                await Status.TryAsync(BeginStep, () => _context.MarkOutvotedAsync(id), CancellationToken.None);
            }
        }
    }
}
