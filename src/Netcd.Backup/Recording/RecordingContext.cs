using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Core.Runtime.World;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Recording;

/// <summary>What the parts of a recorder share.</summary>
internal sealed record RecordingContext(IBackupSource Source, BackupArchive Archive, BackupSchedule Schedule, BackupStatus Status, IWorld World, ILog Log)
{
    /// <summary>Is called in the background after a full copy was verified, unless it is null.</summary>
    public Action? OnCopySaved { get; init; }

    /// <summary>Publishes which timelines need another key. Blocks.</summary>
    public void ReportKeys(BackupCatalog catalog)
    {
        // A recorder without a key begins only in a location whose newest backup has none either.
        if (Archive.Key != BackupKey.None)
        {
            Status.ReportKeys(catalog, Archive);
        }
    }

    /// <summary>Bytes that nobody can guess.</summary>
    public byte[] RandomBytes(int count)
    {
        byte[] bytes = new byte[count];
        World.FillSecret(bytes);
        return bytes;
    }

    /// <summary>Writes a file in the background.</summary>
    public Task WriteAsync(string name, IEnumerable<ReadOnlyMemory<byte>> blocks, Func<bool> isUrgent) =>
        InBackgroundAsync(() => Archive.Write(name, RandomBytes(BackupArchive.SaltBytes), blocks, isUrgent));

    /// <summary>
    /// Deletes a file that does no harm if it stays, because some buckets refuse every deletion. Blocks.
    /// </summary>
    /// <returns>Whether it is gone.</returns>
    public bool TryDelete(string name)
    {
        try
        {
            Archive.Store.Delete(name);
            return true;
        }
        catch (IOException e)
        {
            Log.Debug("failed to delete a needless backup file", [("file", name), ("error", e.Message)]);
            return false;
        }
    }

    /// <summary>Records that a majority has contradicted the end of a timeline.</summary>
    public Task MarkOutvotedAsync(TimelineId timeline)
    {
        Log.Warn("marking a backup timeline of this member as outvoted", [("timeline", timeline.Name)]);
        return WriteAsync(timeline.PathOf(Timeline.OutvotedName), [], static () => false);
    }

    /// <summary>Runs a call of the store, which may block for long, away from everything that serves clients.</summary>
    public Task InBackgroundAsync(Action work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        World.RunInBackground("backup", () =>
        {
            try
            {
                work();
                done.SetResult();
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        });
        return done.Task;
    }

    /// <summary>Waits for a time or a cancellation; never throws.</summary>
    public async Task PauseAsync(TimeSpan time, CancellationToken cancellation) =>
        await Task.Delay(time, World.Clock, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
}
