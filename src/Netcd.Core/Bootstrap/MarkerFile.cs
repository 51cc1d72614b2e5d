using System.Text;
using Netcd.Storage.Disk;

namespace Netcd.Core.Bootstrap;

/// <summary>A small text file in the <c>member</c> directory. Only <see cref="Markers"/> uses it.</summary>
internal sealed class MarkerFile(IDisk disk, string dataDirectory, string name)
{
    private const int MaxBytes = 1 << 20;

    /// <summary>The path of the file.</summary>
    public string Path { get; } = $"{dataDirectory}/member/{name}";

    /// <summary>Returns the lines of the file, or null if it does not exist.</summary>
    public string[]? Read()
    {
        if (!disk.FileExists(Path))
        {
            return null;
        }

        using IDiskFile file = disk.Open(Path, OpenMode.Read);
        byte[] content = new byte[Math.Min(file.Length, MaxBytes)];
        file.Read(content, 0);
        return Encoding.UTF8.GetString(content).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Replaces the file atomically and durably. Without lines, it deletes the file.</summary>
    public void Write(string[] lines)
    {
        if (lines.Length == 0)
        {
            Delete();
            return;
        }

        string temporary = Path + ".tmp";
        disk.Delete(temporary);
        using (IDiskFile file = disk.Open(temporary, OpenMode.CreateNew))
        {
            file.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n"), 0);
            file.Sync();
        }

        disk.Rename(temporary, Path);
        disk.SyncDirectory(DiskExtensions.ParentOf(Path));
    }

    /// <summary>Deletes the file durably, if it exists.</summary>
    public void Delete()
    {
        if (disk.FileExists(Path))
        {
            disk.Delete(Path);
            disk.SyncDirectory(DiskExtensions.ParentOf(Path));
        }
    }
}
