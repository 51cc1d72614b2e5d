using Netcd.Core.Runtime.World;

namespace Netcd.Core.State.Mvcc;

/// <summary>Reads the saved key index in the background while a starting member reads its log and opens its database.</summary>
internal sealed class CheckpointLoad
{
    private Lazy<IndexCheckpoint>? _result;

    /// <summary>Starts reading if the file exists.</summary>
    public CheckpointLoad(IWorld world, string path)
    {
        if (world.Disk.FileExists(path))
        {
            _result = new(() => IndexCheckpoint.Read(world, path));
            world.RunInBackground("load key index", Run);
        }
    }

    /// <summary>
    /// Waits for the result, or reads the file if the background task has not started. Returns null if there is no
    /// file, and on every call after the first.
    /// </summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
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
            // Take rethrows the exception.
        }
    }
}
