using System.Runtime.InteropServices;

namespace Netcd.Storage.Disk.Local;

/// <summary>What statfs(2) reports about a file system.</summary>
/// <param name="Type">The magic number of its type.</param>
/// <param name="FreeInodes">How many more files it can hold, or null if it reports no limit.</param>
internal readonly partial record struct LinuxVolume(uint Type, ulong? FreeInodes)
{
    /// <summary>The type's name if another machine or a program provides the files, and otherwise null.</summary>
    public string? RemoteKind => Type switch
    {
        0x6969 => "NFS",
        0x517B or 0xFF534D42 or 0xFE534D42 => "SMB",
        0x65735546 => "FUSE",
        0x01021997 => "9P",
        0x00C36400 => "CephFS",
        0x786F4256 => "VirtualBox shared folder",
        0x53464846 => "WSL",
        0x6A656A63 => "Docker Desktop",
        _ => null,
    };

    /// <summary>Describes the volume that has or would have a path. Returns null if that is not possible.</summary>
    public static LinuxVolume? Of(string path)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            return null;
        }

        // `struct statfs` has 15 words, of which the sixth and the seventh count all inodes and the free ones.
        Span<ulong> words = stackalloc ulong[16];
        if (Status(path, words) == 0)
        {
            return new((uint)words[0], words[5] > 0 ? words[6] : null);
        }

        return Marshal.GetLastPInvokeError() == Libc.ErrorNoEntry && DiskExtensions.ParentOf(path) != path
            ? Of(DiskExtensions.ParentOf(path))
            : null;
    }

    [LibraryImport("libc", EntryPoint = "statfs", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Status(string path, Span<ulong> words);
}
