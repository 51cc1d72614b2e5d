using Netcd.Core.State.Backend;
using Netcd.Storage;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Copies the database of a running member to <c>DATA/divergent</c>. All calls block on the disk.</summary>
internal sealed class DivergentCopies(IDisk disk, string dataDirectory)
{
    // A member that differs again and again must not fill its disk.
    private const int MaxFiles = 3;
    private const long SpareBytes = 128 << 20;
    private const int ChunkBytes = 1 << 20;

    private readonly string _directory = SetAsideData.DivergentDirectory(dataDirectory);

    /// <summary>Saves the database before a snapshot replaces it, if that snapshot lacks some of its writes.</summary>
    /// <exception cref="IOException">It cannot be saved, so it must not be replaced.</exception>
    public void SaveIfContradicted(BackendImage image, BoltReader received, ILog log)
    {
        const string Cause = "the leader's snapshot lacks writes of this member, so the others were probably restarted "
            + "from older copies of their data";
        try
        {
            if (StoredRevisions.Contradict(new BoltReader(image.Read), received)
                && Save(image, image.ConsistentIndex, CancellationToken.None) is { } path)
            {
                log.Error($"{Cause}. This member keeps its database; run `etcdctl doctor`", [("path", path)]);
                new DivergentWrites(disk, log).Export(path, new BoltReader(image.Read), received);
            }
        }
        catch (InvalidDatabaseException e)
        {
            log.Warn("replacing a damaged database without comparing it to the snapshot", [("error", e.Message)]);
        }
        catch (IOException e)
        {
            throw new IOException($"{Cause}. This member stops, because it cannot keep its database: {e.Message}", e);
        }
    }

    /// <summary>Durably saves an image, unless the difference at this index has a copy already.</summary>
    /// <returns>The path of the new copy, or null.</returns>
    /// <exception cref="IOException">There is no room, the database is damaged or the disk failed.</exception>
    public string? Save(BackendImage image, ulong index, CancellationToken cancellation)
    {
        string path = $"{_directory}/{SetAsideData.DatabaseName}-at-{index}";
        string unfinished = _directory + "/unfinished";
        if (disk.FileExists(path))
        {
            return null;
        }

        disk.CreateDurableDirectory(_directory);
        disk.Delete(unfinished);
        if (disk.List(_directory).Count(IsDatabase) >= MaxFiles)
        {
            throw new IOException($"{_directory} has {MaxFiles} files already; move them to other storage");
        }

        if (image.Size + SpareBytes - disk.FreeBytes(_directory) is > 0 and long missing)
        {
            throw new IOException($"the copy needs {(missing >> 20) + 1} MiB more in {_directory}");
        }

        try
        {
            Write(image, unfinished, cancellation);
            disk.Rename(unfinished, path);
            disk.SyncDirectory(_directory);
            return path;
        }
        finally
        {
            disk.Delete(unfinished);
        }
    }

    private static bool IsDatabase(string name) => name.StartsWith(SetAsideData.DatabaseName, StringComparison.Ordinal);

    private void Write(BackendImage image, string path, CancellationToken cancellation)
    {
        using IDiskFile file = disk.Open(path, OpenMode.CreateNew);
        byte[] chunk = new byte[ChunkBytes];
        for (long offset = 0; offset < image.Size;)
        {
            cancellation.ThrowIfCancellationRequested();
            int length = image.ReadAt(offset, chunk);
            file.Write(chunk.AsSpan(0, length), offset);
            offset += length;
        }

        file.Sync();
    }
}
