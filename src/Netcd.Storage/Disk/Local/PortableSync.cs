using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Storage.Disk.Local;

/// <summary>Syncs a file. Except on Windows, it calls libc, because .NET does not report a failed sync there.</summary>
internal static partial class PortableSync
{
    private const int FullSyncOnMacOS = 51;
    private const int InvalidArgument = 22;
    private const int InappropriateRequest = 25;
    private const int NotSupportedOnMacOS = 45;

    /// <summary>Returns once the file's content is durable.</summary>
    /// <exception cref="IOException">The sync failed.</exception>
    public static void Run(SafeFileHandle file, string path)
    {
        if (OperatingSystem.IsWindows())
        {
            PortableDisk.Try("fsync", path, () => RandomAccess.FlushToDisk(file));
            return;
        }

        // On macOS, fsync leaves the data in the drive's cache. It is the fallback for file systems that offer nothing
        // better, but never after an I/O error, because a second sync can succeed although the data is lost.
        int error = OperatingSystem.IsMacOS() ? ErrorOf(() => Control(file, FullSyncOnMacOS)) : NotSupportedOnMacOS;
        if (error is NotSupportedOnMacOS or InappropriateRequest or InvalidArgument)
        {
            error = ErrorOf(() => Libc.Sync(file));
        }

        if (error != 0)
        {
            throw LinuxError.From(error, "fsync", path);
        }
    }

    private static int ErrorOf(Func<int> call)
    {
        int error;
        do
        {
            error = call() == -1 ? Marshal.GetLastPInvokeError() : 0;
        }
        while (error == Libc.ErrorInterrupted);
        return error;
    }

    // This declares only the fixed parameters, because Apple silicon passes variadic ones differently.
    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeHandle file, int command);
}
