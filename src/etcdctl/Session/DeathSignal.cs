using System.IO.Pipes;
using System.Runtime.InteropServices;

namespace Netcd.Etcdctl.Session;

/// <summary>
/// Makes Linux kill a child when this process dies, on systems without a shell for a <see cref="Sentinel"/>. .NET
/// cannot run <c>prctl</c> in a child. Instead, each end of a pipe is set to send SIGKILL when the other end is closed.
/// </summary>
internal static class DeathSignal
{
    private const int SetFlags = 4;
    private const int SetOwner = 8;
    private const int SetSignal = 10;
    private const int SignalDriven = 0x2000;

    /// <summary>Returns the pipe, or null on other systems. Disposing it kills the child if that still runs.</summary>
    public static IDisposable? Arm(int child)
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        var pipe = new AnonymousPipeServerStream();
        foreach (SafeHandle end in (SafeHandle[])[pipe.SafePipeHandle, pipe.ClientSafePipeHandle])
        {
            int descriptor = (int)end.DangerousGetHandle();
            _ = Control(descriptor, SetOwner, child);
            _ = Control(descriptor, SetSignal, ProcessTree.Kill);
            _ = Control(descriptor, SetFlags, SignalDriven);
        }

        return pipe;
    }

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command, nint argument);
}
