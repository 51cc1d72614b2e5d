using System.Globalization;

namespace Netcd.Etcd.Heap;

/// <summary>Reads the memory limit of this process's container or service.</summary>
internal static class CgroupLimit
{
    /// <summary>Returns the lowest limit of the cgroup and its ancestors, or null if none can be read.</summary>
    public static long? Read(string root = "/") => Lines(Path.Join(root, "proc/self/cgroup"))
        .SelectMany(static line => line.Split(':', 3) switch
        {
            ["0", "", var group] => FilesOf("sys/fs/cgroup", group, "memory.max"),
            [_, "memory", var group] => FilesOf("sys/fs/cgroup/memory", group, "memory.limit_in_bytes"),
            _ => [],
        })
        .SelectMany(file => Lines(Path.Join(root, file)))
        .Min(static text => long.TryParse(text, CultureInfo.InvariantCulture, out long bytes) ? bytes : (long?)null);

    private static IEnumerable<string> FilesOf(string mount, string? group, string name)
    {
        for (; !string.IsNullOrEmpty(group); group = Path.GetDirectoryName(group))
        {
            yield return Path.Join(mount, group, name);
        }
    }

    private static string[] Lines(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
