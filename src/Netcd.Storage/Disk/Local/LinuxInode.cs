using System.Runtime.InteropServices;

namespace Netcd.Storage.Disk.Local;

/// <summary>Compares an open file with the file at a path.</summary>
internal static unsafe partial class LinuxInode
{
    private const int WorkingDirectory = -100;
    private const int EmptyPath = 0x1000;
    private const int ErrorNotDirectory = 20;

    // `struct stat` is smaller on both architectures, and begins with the device and the inode.
    private const int StatusWords = 32;

    /// <inheritdoc cref="IDiskFile.IsMissingAt"/>
    public static bool IsMissingAt(SafeHandle file, string path)
    {
        // glibc exports newfstatat(2) as a function only from version 2.33 on.
        int call = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => 262,
            Architecture.Arm64 => 79,
            _ => 0,
        };
        if (call == 0)
        {
            return !File.Exists(path);
        }

        ulong* found = stackalloc ulong[StatusWords];
        ulong* open = stackalloc ulong[StatusWords];
        if (Status(call, WorkingDirectory, path, found, 0) != 0)
        {
            return Marshal.GetLastPInvokeError() is Libc.ErrorNoEntry or ErrorNotDirectory;
        }

        // A descriptor that was closed in the meantime may already belong to another file.
        return Status(call, file.DangerousGetHandle(), "", open, EmptyPath) == 0 && !file.IsClosed
            && (found[0], found[1]) != (open[0], open[1]);
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint Status(nint call, nint directory, string path, ulong* status, nint flags);
}
