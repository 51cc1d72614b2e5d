using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Etcd.Proxies.Gateway;

/// <summary>Moves bytes between two non-blocking sockets on Linux without copying them.</summary>
internal sealed class KernelPipe(SafeFileHandle exit, SafeFileHandle entrance) : IDisposable
{
    private const int Size = 1 << 20;
    private const int CloseOnExec = 0x80000;
    private const int SetPipeSize = 1031;
    private const uint NonBlocking = 2;

    private readonly FileStream _exit = new(exit, FileAccess.Read, bufferSize: 0);

    /// <summary>Returns null if the system offers no pipe.</summary>
    public static KernelPipe? TryCreate()
    {
        int[] ends = new int[2];
        if (!OperatingSystem.IsLinux() || CreatePipe(ends, CloseOnExec) != 0)
        {
            return null;
        }

        // If the system refuses this size, the pipe works with its default one.
        _ = Control(ends[0], SetPipeSize, Size);
        return new(new(ends[0], ownsHandle: true), new(ends[1], ownsHandle: true));
    }

    /// <summary>Passes on what has arrived, and waits until the target has taken it.</summary>
    /// <param name="from">The source.</param>
    /// <param name="to">The target.</param>
    /// <param name="buffer">Takes the bytes for which the target has no room yet.</param>
    /// <returns>The number of bytes. After 0, the caller must read from the source in the ordinary way.</returns>
    /// <exception cref="IOException">The source has failed.</exception>
    public async ValueTask<int> MoveAsync(Socket from, Socket to, byte[] buffer)
    {
        int count = (int)Splice(from.SafeHandle, 0, entrance, 0, Size, NonBlocking);
        if (count < 0)
        {
            // A socket reports its error only once. EPERM, EINTR, EAGAIN, EINVAL and ENOSYS are not the socket's.
            return Marshal.GetLastPInvokeError() is 1 or 4 or 11 or 22 or 38
                ? 0
                : throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }

        for (int left = count, moved; left > 0; left -= moved)
        {
            moved = (int)Splice(exit, 0, to.SafeHandle, 0, left, NonBlocking);
            if (moved <= 0)
            {
                // .NET can wait for room only by sending, which also reports a target that has failed.
                moved = Math.Min(left, buffer.Length);
                _exit.ReadExactly(buffer, 0, moved);
                await to.SendAsync(buffer.AsMemory(0, moved));
            }
        }

        return count;
    }

    public void Dispose()
    {
        _exit.Dispose();
        entrance.Dispose();
    }

    [DllImport("libc", EntryPoint = "pipe2")]
    private static extern int CreatePipe([Out] int[] ends, int flags);

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command, int argument);

    [DllImport("libc", EntryPoint = "splice", SetLastError = true)]
    private static extern nint Splice(
        SafeHandle from, nint fromOffset, SafeHandle to, nint toOffset, nint count, uint flags);
}
