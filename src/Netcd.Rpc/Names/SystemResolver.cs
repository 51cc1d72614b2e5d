using System.Runtime.InteropServices;
using System.Text;

namespace Netcd.Rpc.Names;

/// <summary>Asks the C library for the DNS records that .NET cannot look up. It follows <c>resolv.conf</c>.</summary>
internal static class SystemResolver
{
    private const int Internet = 1;
    private const int HostNotFound = 1;
    private const int NoData = 4;
    private const string Failure = "the name servers in /etc/resolv.conf fail, refuse or do not respond";

    // With one dead name server, each name of a search list takes five seconds.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private static volatile Task _overdue = Task.CompletedTask;

    /// <summary>Returns the response, or null if the name has no such record. Blocks for the network.</summary>
    /// <exception cref="IOException">No name server knows whether it has.</exception>
    public static byte[]? Search(string name, byte type)
    {
        if (OperatingSystem.IsWindows())
        {
            throw new IOException("this kind of DNS lookup is not supported on Windows");
        }

        if (!_overdue.IsCompleted)
        {
            throw new IOException(Failure);
        }

        // Over TCP, glibc waits without a limit, and nothing can interrupt it. Its thread is then left behind, and
        // further lookups fail while it waits.
        Task<byte[]?> search = Task.Factory.StartNew(
            () => SearchHere(name, type), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        if (Task.WaitAny([search], Timeout) < 0)
        {
            _overdue = search.ContinueWith(static ended => ended.Exception, TaskScheduler.Default);
            throw new IOException(Failure);
        }

        return search.GetAwaiter().GetResult();
    }

    private static byte[]? SearchHere(string name, byte type)
    {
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
            : throw new IOException(Failure);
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
