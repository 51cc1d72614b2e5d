using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Netcd.Rpc.Connections;

/// <summary>Wakes one waiting thread. Only that thread may call <see cref="Wait"/>, and any may set it.</summary>
/// <remarks>
/// The events and monitors of .NET are built from a mutex and a condition variable, so a wakeup takes four or more
/// system calls, and the woken thread often has to wait for the mutex again. On Linux, a futex needs two.
/// </remarks>
internal sealed class ThreadSignal
{
    private const int Clear = 0;
    private const int Signaled = 1;
    private const int Awaited = 2;
    private const int FutexWaitPrivate = 128;
    private const int FutexWakePrivate = 129;

    private static readonly int FutexNumber = !OperatingSystem.IsLinux() ? 0
        : RuntimeInformation.ProcessArchitecture switch { Architecture.X64 => 202, Architecture.Arm64 => 98, _ => 0 };

    // The kernel knows a futex by its address, so the garbage collector must not move it.
    private readonly int[] _state = GC.AllocateArray<int>(1, pinned: true);
    private readonly AutoResetEvent? _portable = FutexNumber == 0 ? new(false) : null;

    /// <summary>Ends the current wait, or else the next one.</summary>
    public void Set()
    {
        if (_portable is not null)
        {
            _portable.Set();
        }
        else if (Interlocked.Exchange(ref _state[0], Signaled) == Awaited)
        {
            Futex(FutexNumber, ref _state[0], FutexWakePrivate, 1, default);
        }
    }

    /// <summary>Waits for the signal, and clears it.</summary>
    /// <returns>False if the wait has ended without the signal, which can happen before the timeout.</returns>
    public bool Wait(int milliseconds = Timeout.Infinite)
    {
        if (_portable is not null)
        {
            return _portable.WaitOne(milliseconds);
        }

        if (Interlocked.CompareExchange(ref _state[0], Awaited, Clear) == Clear)
        {
            var timeout = new TimeSpec(milliseconds / 1000, milliseconds % 1000 * 1_000_000L);
            ref TimeSpec limit = ref milliseconds == Timeout.Infinite ? ref Unsafe.NullRef<TimeSpec>() : ref timeout;
            Futex(FutexNumber, ref _state[0], FutexWaitPrivate, Awaited, in limit);
        }

        return Interlocked.Exchange(ref _state[0], Clear) == Signaled;
    }

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern nint Futex(nint number, ref int word, nint operation, nint value, in TimeSpec timeout);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);
}
