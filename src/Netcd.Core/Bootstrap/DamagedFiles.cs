using Netcd.Storage.Disk;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Keeps the files that a repair has replaced in <c>DATA/damaged</c>. A database that is on another file system stays
/// in its directory under a new name, because a copy would need room and would fail at an unreadable sector.
/// </summary>
internal static class DamagedFiles
{
    private const string InPlacePrefix = "damaged-";

    /// <summary>Returns the number of files and directories that were set aside and not deleted yet.</summary>
    public static int Count(IDisk disk, MemberOptions options) =>
        disk.List(PathOf(options)).Count + disk.List(options.DataDirectory + "/member/snap")
            .Count(static name => name.StartsWith(InPlacePrefix, StringComparison.Ordinal));

    /// <summary>Durably moves a file or directory aside under an unused name, and returns its new path.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static string SetAside(IDisk disk, MemberOptions options, string path)
    {
        try
        {
            disk.CreateDurableDirectory(PathOf(options));
            return Move(disk, path, PathOf(options), "");
        }
        catch (IOException) when (disk.FileExists(path))
        {
            return Move(disk, path, DiskExtensions.ParentOf(path), InPlacePrefix);
        }
    }

    private static string Move(IDisk disk, string path, string directory, string prefix)
    {
        IReadOnlyList<string> taken = disk.List(directory);
        string name = Enumerable.Range(1, taken.Count + 1)
            .Select(number => $"{prefix}{Path.GetFileName(path)}.{number}")
            .First(candidate => !taken.Contains(candidate));
        disk.Rename(path, $"{directory}/{name}");
        disk.SyncDirectory(directory);
        disk.SyncDirectory(DiskExtensions.ParentOf(path));
        return $"{directory}/{name}";
    }

    private static string PathOf(MemberOptions options) => options.DataDirectory + "/damaged";
}
