using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Storage.Disk.Local;

/// <summary>
/// Finds the processes that have a file open. <c>/proc</c> shows only processes of the same user and container.
/// </summary>
internal static class FileUsers
{
    /// <summary>The first other user of a file, or null.</summary>
    public static string? Describe(string path)
    {
        try
        {
            // File.OpenHandle would take a shared lock, which fails for the database of a running member.
            using SafeFileHandle own = LinuxDisk.OpenHandle(path, Libc.OpenReadOnly);
            string ownLink = string.Create(CultureInfo.InvariantCulture, $"/proc/{Environment.ProcessId}/fd/{own.DangerousGetHandle()}");
            return File.ResolveLinkTarget(ownLink, returnFinalTarget: false)?.FullName is { } target ? Find(target, ownLink) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string? Find(string target, string ownLink)
    {
        foreach (string process in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(process), NumberStyles.None, CultureInfo.InvariantCulture, out int id) && HasOpen(process, target, ownLink))
            {
                return string.Create(CultureInfo.InvariantCulture, $"process {id} ({File.ReadAllText(process + "/comm").TrimEnd()})");
            }
        }

        return null;
    }

    private static bool HasOpen(string process, string target, string ownLink)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries(process + "/fd").Any(link => link != ownLink && new FileInfo(link).LinkTarget == target);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has exited in the meantime, or belongs to another user.
            return false;
        }
    }
}
