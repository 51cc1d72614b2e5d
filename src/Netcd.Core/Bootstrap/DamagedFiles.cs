using Netcd.Storage.Disk;

namespace Netcd.Core.Bootstrap;

/// <summary>The directory <c>DATA/damaged</c>, which keeps the files that a repair has replaced.</summary>
internal static class DamagedFiles
{
    /// <summary>Returns the number of files and directories that were set aside and not deleted yet.</summary>
    public static int Count(IDisk disk, MemberOptions options) => disk.List(PathOf(options)).Count;

    /// <summary>Durably moves a file or directory there under an unused name, and returns its new path.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static string SetAside(IDisk disk, MemberOptions options, string path)
    {
        string directory = PathOf(options);
        disk.CreateDurableDirectory(directory);
        IReadOnlyList<string> taken = disk.List(directory);
        string name = Enumerable.Range(1, taken.Count + 1)
            .Select(number => $"{Path.GetFileName(path)}.{number}")
            .First(candidate => !taken.Contains(candidate));
        disk.Rename(path, $"{directory}/{name}");
        disk.SyncDirectory(directory);
        disk.SyncDirectory(DiskExtensions.ParentOf(path));
        return $"{directory}/{name}";
    }

    private static string PathOf(MemberOptions options) => options.DataDirectory + "/damaged";
}
