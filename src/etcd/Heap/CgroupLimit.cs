using System.Globalization;

namespace Netcd.Etcd.Heap;

/// <summary>Reads the memory, CPU and task limits of this process's container or service.</summary>
internal static class CgroupLimit
{
    /// <summary>Returns the lowest memory limit of the cgroup and its ancestors, or null if none can be read.</summary>
    /// <remarks>Above <c>memory.high</c>, the kernel throttles the process, so it would miss heartbeats.</remarks>
    public static long? Read(string root = "/") =>
        ValuesOf(root, "", "memory.max").Concat(ValuesOf(root, "", "memory.high"))
            .Concat(ValuesOf(root, "memory", "memory.limit_in_bytes")).Min(Parse);

    /// <summary>Returns the lowest CPU quota in cgroup v2, rounded up to whole processors, or null for none.</summary>
    public static int? ReadProcessors(string root = "/") => ValuesOf(root, "", "cpu.max").Min(static text =>
        Array.ConvertAll(text.Split(' '), Parse) is [> 0 and long quota, > 0 and long period]
            ? int.CreateSaturating(Math.Ceiling((double)quota / period))
            : (int?)null);

    /// <summary>Returns the lowest limit on the number of threads, or null for none.</summary>
    public static long? ReadTasks(string root = "/") =>
        ValuesOf(root, "", "pids.max").Concat(ValuesOf(root, "pids", "pids.max")).Min(Parse);

    private static long? Parse(string text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;

    // The hierarchy of cgroup v2 has no controller name.
    private static IEnumerable<string> ValuesOf(string root, string controller, string name) =>
        Lines(Path.Join(root, "proc/self/cgroup"))
            .SelectMany(line => line.Split(':', 3) is [_, var listed, var group] && listed == controller
                ? FilesOf(Path.Join(root, "sys/fs/cgroup", controller), group, name)
                : [])
            .SelectMany(Lines);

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
