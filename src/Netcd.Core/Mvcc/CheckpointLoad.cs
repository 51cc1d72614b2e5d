using Netcd.Core.World;
using Netcd.Storage.Disk;

namespace Netcd.Core.Mvcc;

/// <summary>Reads the saved key index in the background while a starting member reads its log and opens its database.</summary>
internal sealed class CheckpointLoad
{
    private Lazy<IndexCheckpoint>? _result;

    /// <summary>Begins, if there is such a file.</summary>
    public CheckpointLoad(IWorld world, string path)
    {
        IDisk disk = world.Disk;
        if (disk.FileExists(path))
        {
            _result = new(() => IndexCheckpoint.Read(disk, path));
            world.RunInBackground("load key index", Run);
        }
    }

    /// <summary>Waits for the result, or reads the file if that has not begun. Null without a file, and after the first call.</summary>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public IndexCheckpoint? Take() => Interlocked.Exchange(ref _result, null)?.Value;

    private void Run()
    {
        try
        {
            _ = Volatile.Read(ref _result)?.Value;
        }
        catch (Exception)
        {
            // Take throws it again.
        }
    }
}
