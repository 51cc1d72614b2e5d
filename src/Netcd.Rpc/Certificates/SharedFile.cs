using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Rpc.Certificates;

/// <summary>Opens files as Go does, regardless of another process's <c>flock</c>, which .NET would honor.</summary>
internal static class SharedFile
{
    private static int WouldBlock => OperatingSystem.IsLinux() ? 11 : 35;

    private static int CloseOnExec => OperatingSystem.IsLinux() ? 0x80000 : 0x1000000;

    /// <inheritdoc cref="File.OpenRead"/>
    public static FileStream OpenRead(string path)
    {
        try
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (IOException e) when ((OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()) && e.HResult == WouldBlock)
        {
            int descriptor = Open(Encoding.UTF8.GetBytes(path + '\0'), CloseOnExec);
            return descriptor >= 0
                ? new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.Read)
                : throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }
    }

    /// <inheritdoc cref="File.ReadAllBytes"/>
    public static byte[] ReadAllBytes(string path)
    {
        using FileStream file = OpenRead(path);
        using var content = new MemoryStream();
        file.CopyTo(content);
        return content.ToArray();
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);
}
