using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Primitives.Native;

/// <summary>The C library.</summary>
internal static class LibC
{
    private const nint Default = 0;
    private const nint Ignored = 1;

    private static nint _harmless;

    /// <summary>Gives the signal its default effect again and sends it to this process. Returns only when that did not end the process.</summary>
    public static void DieBySignal(int number)
    {
        Signal(number, Default);
        // To this thread, so that it arrives before the call returns.
        Raise(number);
    }

    /// <summary>Gives a signal its default effect if it is ignored.</summary>
    public static void StopIgnoring(int number)
    {
        if (EffectOf(number) == Ignored)
        {
            Signal(number, Default);
        }
    }

    /// <summary>Ignores a signal, also in the programs that this process starts.</summary>
    public static void Ignore(int number) => Signal(number, Ignored);

    /// <summary>
    /// Makes a signal harmless, unless it has a handler. A handler is not inherited, so any C function without an
    /// effect keeps this process alive and gives its children the default action.
    /// </summary>
    public static void IgnoreOnlyHere(int number)
    {
        if (EffectOf(number) is Default or Ignored && (_harmless != 0
            || NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "getpid", out _harmless)))
        {
            Signal(number, _harmless);
        }
    }

    /// <summary>Unblocks signals in this thread, and thereby in all threads that it starts later.</summary>
    public static void Unblock(IEnumerable<int> numbers)
    {
        // This is as large as sigset_t on any system.
        byte[] set = new byte[128];
        foreach (int number in numbers)
        {
            _ = AddToSet(set, number);
        }

        _ = ChangeMask(OperatingSystem.IsLinux() ? 1 : 2, set, 0);
    }

    /// <summary>Opens /dev/null in place of a closed standard descriptor. All lower ones must be open.</summary>
    /// <returns>False if the descriptor is not inherited, but one that this process has opened for itself.</returns>
    public static bool EnsureOpen(int descriptor)
    {
        const int GetDescriptorFlags = 1;
        const int CloseOnExec = 1;
        const int ReadAndWrite = 2;
        int flags = Control(descriptor, GetDescriptorFlags, 0);
        return flags < 0 ? Open([.. "/dev/null\0"u8], ReadAndWrite) == descriptor : (flags & CloseOnExec) == 0;
    }

    /// <summary>Lets every write to an open file go to its end, wherever that is by then. Linux only.</summary>
    /// <exception cref="IOException">The file refuses.</exception>
    public static void AppendOnly(SafeFileHandle file)
    {
        const int GetFlags = 3;
        const int SetFlags = 4;
        const int Append = 0x400;
        int flags = Control(file, GetFlags, 0);
        if (flags < 0 || Control(file, SetFlags, flags | Append) < 0)
        {
            throw new IOException(Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError()));
        }
    }

    /// <summary>Keeps all memory that the process has touched, now and later, in RAM.</summary>
    /// <returns>Empty, or why it cannot be.</returns>
    public static string LockMemory()
    {
        const int Current = 1;
        const int Future = 2;

        // Only touched pages: the address space that is merely reserved is far larger than any memory.
        const int OnFault = 4;
        if (!OperatingSystem.IsLinux())
        {
            return "only supported on Linux";
        }

        return LockAll(Current | Future | OnFault) == 0 ? "" : Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());
    }

    /// <summary>Returns the user ID that decides the process's access to files.</summary>
    [DllImport("libc", EntryPoint = "geteuid")]
    public static extern uint EffectiveUser();

    /// <summary>Returns why the user may not access a path, or null. Pass the mode bits for other users.</summary>
    public static string? FindAccessError(string path, UnixFileMode access) =>
        Access(System.Text.Encoding.UTF8.GetBytes(path + '\0'), (int)access) == 0
            ? null
            : Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError()).ToLowerInvariant();

    private static nint EffectOf(int number)
    {
        // Larger than the structure on any system; the handler is its first field.
        byte[] action = new byte[512];
        return SignalAction(number, 0, action) == 0 ? MemoryMarshal.Read<nint>(action) : -1;
    }

    [DllImport("libc", EntryPoint = "access", SetLastError = true)]
    private static extern int Access(byte[] path, int mode);

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static extern int Control(SafeFileHandle file, int command, int value);

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command, int value);

    [DllImport("libc", EntryPoint = "open")]
    private static extern int Open(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "sigaddset")]
    private static extern int AddToSet([In, Out] byte[] set, int number);

    [DllImport("libc", EntryPoint = "sigprocmask")]
    private static extern int ChangeMask(int how, byte[] set, nint before);

    [DllImport("libc", EntryPoint = "mlockall", SetLastError = true)]
    private static extern int LockAll(int flags);

    [DllImport("libc", EntryPoint = "signal")]
    private static extern nint Signal(int number, nint handler);

    [DllImport("libc", EntryPoint = "sigaction")]
    private static extern int SignalAction(int number, nint action, byte[] before);

    [DllImport("libc", EntryPoint = "raise")]
    private static extern int Raise(int number);
}
