using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Saves an <see cref="IndexCheckpoint"/> between commits, while compactions pause. Backend loop only.
/// <para>
/// The job writes the file under a temporary name, commits its stamp to the database, and then renames it. A file under
/// the final name therefore never describes writes that the database lacks. A failure only slows the next startup.
/// </para>
/// </summary>
internal sealed class CheckpointJob(MvccStore store, IWorld world, string path) : IBackendJob
{
    // This saves about sixty keys for each record written in the meantime, so the checkpoint finishes long before the
    // next one is due.
    private const int BytesPerRecord = 2048;

    private readonly PackedWriter _block = new();
    private readonly long _started = world.Clock.GetTimestamp();
    private readonly ulong _stamp = (ulong)world.Random.NextInt64(1, long.MaxValue);
    private IEnumerator<int>? _items;
    private BlockFile? _file;

    /// <summary>Returns the path of a checkpoint that is still being written.</summary>
    public static string Temporary(string path) => path + ".tmp";

    /// <inheritdoc/>
    public TimeSpan RunSlice(CommitVolume written)
    {
        _items ??= store.BeginCheckpoint(_stamp, _block)?.GetEnumerator();
        bool hasMore = true;
        if (_items is not null && Try(() => hasMore = WriteBlocks(_items, written.Records * BytesPerRecord)))
        {
            if (hasMore)
            {
                return TimeSpan.Zero;
            }

            Finish(_file!);
        }

        End();
        return Timeout.InfiniteTimeSpan;
    }

    /// <inheritdoc/>
    public void Abandon(Exception reason) => End();

    private bool WriteBlocks(IEnumerator<int> items, long leastBytes)
    {
        _file ??= new BlockFile(world.Disk.Open(Temporary(path), OpenMode.CreateNew));
        bool hasMore = true;
        for (long until = _file.Position + leastBytes; hasMore && _file.Position <= until; _block.Clear())
        {
            do
            {
                hasMore = items.MoveNext();
            }
            while (hasMore && items.Current < store.Backend.SliceBytes);

            // An index of one block is saved on a nearly full disk too, because a damaged member needs it to start.
            if (hasMore)
            {
                store.Backend.RequireSpace();
            }

            _file.Append(_block.Written);
        }

        return hasMore;
    }

    private void Finish(BlockFile file)
    {
        _file = null;
        file.Dispose();
        store.Backend.CommitStamp(_stamp);
        Try(() =>
        {
            world.Disk.Rename(Temporary(path), path);
            world.Disk.SyncDirectory(DiskExtensions.ParentOf(path));
            store.Log.Info("saved key index", [("path", path), ("bytes", file.Position), ("took", world.Clock.GetElapsedTime(_started))]);
        });
    }

    private bool Try(Action write)
    {
        try
        {
            write();
            return true;
        }
        catch (IOException e)
        {
            store.Log.Warn(
                "failed to save key index; the next startup may take longer", [("path", path), ("error", e.Message)]);
            return false;
        }
    }

    private void End()
    {
        _items?.Dispose();
        _file?.Dispose();
        world.Disk.TryDelete(Temporary(path));
        store.EndCheckpoint(world.Clock.GetElapsedTime(_started));
    }
}
