using Netcd.Storage.Disk;

namespace Netcd.Backup.Stores;

/// <summary>Backups in a folder, which is created by the first write.</summary>
internal sealed class FolderStore(IDisk disk, string root) : IBackupStore
{
    private const string Unfinished = UnfinishedFile.Suffix;

    // One sync of gigabytes would hold up the member's log, if that is on the same disk.
    private const long SyncEvery = 8 << 20;

    // ENOSPC, which every disk reports with this number, and the exceeded quota of Linux, macOS and Windows.
    private static readonly int[] FullErrors = [28, 122, OperatingSystem.IsMacOS() ? 69 : unchecked((int)0x8007050F)];

    /// <inheritdoc/>
    public string Location => root;

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string folder) =>
        [.. disk.List(Path.Join(root, folder)).Where(static name => !name.EndsWith(Unfinished, StringComparison.Ordinal))];

    /// <inheritdoc/>
    public void Write(string name, IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        string path = Path.Join(root, name);
        try
        {
            disk.CreateDurableDirectory(DiskExtensions.ParentOf(path));
            using var unfinished = UnfinishedFile.Create(disk, path);
            WriteDurably(unfinished.File, pieces);
            unfinished.Publish();
        }
        catch (IOException e) when (FullErrors.Contains(e.HResult))
        {
            e.Because(FailureCause.Space);
            throw;
        }
    }

    /// <inheritdoc/>
    public int Read(string name, long offset, Span<byte> buffer)
    {
        try
        {
            using IDiskFile file = disk.Open(Path.Join(root, name), OpenMode.Read);
            return file.Read(buffer, offset);
        }
        catch (IOException e)
        {
            e.Because(FailureCause.Unreadable);
            throw;
        }
    }

    /// <inheritdoc/>
    public void Delete(string name) => disk.Delete(Path.Join(root, name));

    /// <inheritdoc/>
    public void DeleteIfEmpty(string folder)
    {
        if (List(folder).Count == 0)
        {
            disk.DeleteDirectory(Path.Join(root, folder));
        }
    }

    long IBackupStore.SizeOf(string folder) => List(folder).Sum(name =>
    {
        using IDiskFile file = disk.Open(Path.Join(root, folder, name), OpenMode.Read);
        return file.Length;
    });

    private static void WriteDurably(IDiskFile file, IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        long length = 0;
        long synced = 0;
        foreach (ReadOnlyMemory<byte> piece in pieces)
        {
            file.Write(piece.Span, length);
            length += piece.Length;
            if (length - synced >= SyncEvery)
            {
                file.SyncData();
                synced = length;
            }
        }

        file.Sync();
    }
}
