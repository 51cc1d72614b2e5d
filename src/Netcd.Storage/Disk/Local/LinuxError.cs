using System.Runtime.InteropServices;

namespace Netcd.Storage.Disk.Local;

/// <summary>Turns errno into exceptions with the text Go programs print: <c>operation path: reason</c>.</summary>
internal static class LinuxError
{
    /// <summary>An exception for the errno of the last call.</summary>
    public static IOException Last(string operation, string path) => From(Marshal.GetLastPInvokeError(), operation, path);

    /// <summary>An exception for an errno, which is also its <see cref="Exception.HResult"/>.</summary>
    public static IOException From(int errno, string operation, string path)
    {
        string reason = Marshal.GetPInvokeErrorMessage(errno);
        string text = $"{operation} {path}: {char.ToLowerInvariant(reason[0])}{reason.AsSpan(1)}"
            + CauseOf(errno, operation, path);
        return errno == Libc.ErrorNoEntry ? new FileNotFoundException(text, path) : new IOException(text, errno);
    }

    /// <summary>Explains the errors whose own text points away from their cause.</summary>
    private static string CauseOf(int errno, string operation, string path) => (operation, errno) switch
    {
        ("open" or "mkdir", Libc.ErrorNoSpace) when LinuxVolume.Of(path)?.FreeInodes == 0 =>
            " (the volume has no free inodes, as `df -i` shows; delete files on it, or enlarge it)",
        ("mmap", Libc.ErrorNoDevice or Libc.ErrorNotImplemented or Libc.ErrorNotSupported) =>
            " (this file system cannot map files into memory, which the database needs; use a local disk)",
        _ => "",
    };
}
