using System.Runtime.InteropServices;

namespace Netcd.Primitives.Native;

/// <summary>
/// Counts the entries of a directory on Linux. .NET's enumeration follows each symbolic link to learn its type, which
/// for <c>/proc/self/fd</c> asks the volume of every open file, and hangs with it.
/// </summary>
internal static class DirectoryEntries
{
    /// <summary>Returns the number of entries besides the two dot entries, or 0 if they cannot be read.</summary>
    public static int Count(string path)
    {
        nint directory = Open(path);
        if (directory == 0)
        {
            return 0;
        }

        int count = 0;
        while (Read(directory) != 0)
        {
            count++;
        }

        _ = Close(directory);
        return Math.Max(0, count - 2);
    }

    [DllImport("libc", EntryPoint = "opendir")]
    private static extern nint Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path);

    [DllImport("libc", EntryPoint = "readdir")]
    private static extern nint Read(nint directory);

    [DllImport("libc", EntryPoint = "closedir")]
    private static extern int Close(nint directory);
}
