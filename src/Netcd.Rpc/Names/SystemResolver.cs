using System.Runtime.InteropServices;
using System.Text;

namespace Netcd.Rpc.Names;

/// <summary>Asks the C library for the DNS records that .NET cannot look up. It follows <c>resolv.conf</c>.</summary>
internal static class SystemResolver
{
    private const int Internet = 1;
    private const int HostNotFound = 1;
    private const int NoData = 4;

    /// <summary>Returns the response, or null if the name has no such record. Blocks for the network.</summary>
    /// <exception cref="IOException">No name server knows whether it has.</exception>
    public static byte[]? Search(string name, byte type)
    {
        if (OperatingSystem.IsWindows())
        {
            throw new IOException("this kind of DNS lookup is not supported on Windows");
        }

        nint error = OperatingSystem.IsMacOS()
            ? NativeLibrary.GetExport(NativeLibrary.Load("libSystem.dylib"), "h_errno")
            : ErrorOfThread();
        byte[] text = Encoding.UTF8.GetBytes(name + '\0'), answer = new byte[ushort.MaxValue];
        int length;
        try
        {
            length = OperatingSystem.IsMacOS()
                ? SearchOnMacOS(text, Internet, type, answer, answer.Length)
                : Search(text, Internet, type, answer, answer.Length);
        }
        catch (EntryPointNotFoundException)
        {
            length = SearchBeforeGlibc234(text, Internet, type, answer, answer.Length);
        }

        return length >= 0 ? answer[..Math.Min(length, answer.Length)]
            : Marshal.ReadInt32(error) is HostNotFound or NoData ? null
            : throw new IOException("the name servers in /etc/resolv.conf fail, refuse or do not respond");
    }

    [DllImport("libc", EntryPoint = "__h_errno_location")]
    private static extern nint ErrorOfThread();

    [DllImport("libc", EntryPoint = "res_search")]
    private static extern int Search(byte[] name, int kind, int type, [Out] byte[] answer, int size);

    [DllImport("libresolv.so.2", EntryPoint = "__res_search")]
    private static extern int SearchBeforeGlibc234(byte[] name, int kind, int type, [Out] byte[] answer, int size);

    [DllImport("libresolv.dylib", EntryPoint = "res_9_search")]
    private static extern int SearchOnMacOS(byte[] name, int kind, int type, [Out] byte[] answer, int size);
}
