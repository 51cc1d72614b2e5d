using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Core.World;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Backup.Recording;

/// <summary>A continuous backup: records one timeline, and begins the next whenever changes were missed.</summary>
public sealed class BackupRecorder(IBackupSource source, BackupArchive archive, BackupSchedule schedule, IWorld world, MetricRegistry metrics, ILog log)
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);

    private readonly RecordingContext _context = new(source, archive, schedule, new BackupStatus(world.Clock, metrics, log), world, log);
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    /// <summary>How it is doing.</summary>
    public BackupStatus Status => _context.Status;

    /// <summary>Begins to record. Once.</summary>
    public void Start() => _running = RunAsync(_stop.Token);

    /// <summary>Stores the last changes and ends, within five seconds.</summary>
    public async Task StopAsync()
    {
        _stop.Cancel();
        if (!await _running.WaitAtMostAsync(StopLimit, _context.World.Clock))
        {
            Status.Note("stop", "the store did not take the last changes in time");
        }
    }

    private async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var changes = new ChangeBuffer(_context.World.Clock, _context.Schedule.MaxBacklogBytes);
            TimelineId? id = null;
            if (await Status.TryAsync("begin a timeline", async () => id = await BeginAsync(changes, stop), stop))
            {
                await RecordAsync(id!, changes, stop);
            }
            else
            {
                await _context.PauseAsync(_context.Schedule.Interval, stop);
            }
        }
    }

    private async Task<TimelineId> BeginAsync(ChangeBuffer changes, CancellationToken stop)
    {
        long last = 0;
        await _context.InBackgroundAsync(() => last = InspectStore());
        (ulong cluster, ulong member) = await _context.Source.FollowAsync(changes, stop);
        return new TimelineId(last + 1, Convert.ToHexStringLower(_context.RandomBytes(2)), cluster, member, changes.Now);
    }

    /// <summary>A key that was mistyped or left out would otherwise show on the day of the restore.</summary>
    /// <returns>The number of the newest timeline; 0 for none.</returns>
    private long InspectStore()
    {
        IBackupStore store = _context.Archive.Store;
        TimelineId[] timelines = TimelineId.AllIn(store);
        string? newest = Enumerable.Reverse(timelines).SelectMany(id => Timeline.Read(store, id).Copies.TakeLast(1).Select(copy => id.PathOf(copy.Name))).FirstOrDefault();
        return newest is not null && _context.Archive.HasOtherKey(newest)
            ? throw new IOException($"the backups in {store.Location} were written with another key setting: use the same key file as for them, or a new location")
            : timelines.LastOrDefault()?.Number ?? 0;
    }

    private async Task RecordAsync(TimelineId id, ChangeBuffer changes, CancellationToken stop)
    {
        _context.Log.Info("began a backup timeline", [("location", _context.Archive.Store.Location), ("timeline", id.Name)]);
        using CancellationTokenRegistration stopping = stop.Register(() => changes.Close("stopped"));
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var copies = new FullCopyWriter(_context, id, changes);
        Task copying = copies.RunAsync(ended.Token);
        await new SegmentWriter(_context, id, changes, copies).RunAsync(stop);
        ended.Cancel();
        await copying;
    }
}
