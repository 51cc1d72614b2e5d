using System.Diagnostics;
using System.Runtime.InteropServices;
using Netcd.Primitives.Native;

namespace Netcd.CommandLine.Startup;

/// <summary>
/// Makes the state that a program inherits from its parent matter as little as it does to a Go program: descriptors,
/// limits, signals and the number of processors. It changes the whole process, so libraries must not use it.
/// </summary>
internal static class InheritedState
{
    /// <summary>
    /// The most processors that a program creates threads for. More would not make it faster, and a container on a
    /// large host often has a limit of about a hundred tasks.
    /// </summary>
    public const int MaxProcessors = 32;

    private static readonly Lock Starting = new();
    private static readonly bool[] IsTakenByRuntime = new bool[3];
    private static FileLimit? _originalLimit;
    private static PosixSignalRegistration? _continued;

    /// <summary>Normalizes the process. Call it first, before any thread starts or any file is opened.</summary>
    public static void Normalize()
    {
        if (!OperatingSystem.IsWindows())
        {
            for (int descriptor = 0; descriptor < IsTakenByRuntime.Length; descriptor++)
            {
                IsTakenByRuntime[descriptor] = !LibC.EnsureOpen(descriptor);
            }

            _originalLimit = FileLimit.Raise();
            NormalizeSignals();
            OpenSslVersion.SelectIfOnlyNewer();
        }

        CapThreadPool();
    }

    /// <summary>
    /// Returns whether descriptor 0, 1 or 2 is a standard stream. If the parent closed it, a runtime that is not native
    /// may have taken the number for a file of its own before the program began.
    /// </summary>
    public static bool HasStream(int descriptor) => !IsTakenByRuntime[descriptor];

    /// <summary>Starts a command with the limit and the signal actions that it would get from a Go program.</summary>
    /// <remarks>.NET cannot run code in the child, so this process has the original limit for a moment.</remarks>
    public static Process? StartChild(ProcessStartInfo start)
    {
        lock (Starting)
        {
            if (!OperatingSystem.IsWindows())
            {
                // .NET ignores SIGPIPE, and a child would inherit that, so a pipeline in it would never end.
                LibC.IgnoreOnlyHere(SignalNumbers.BrokenPipe);

                // The registration makes the runtime decide now, while SIGCONT is still ignored, not to handle it.
                _continued ??= PosixSignalRegistration.Create(PosixSignal.SIGCONT, static it => it.Cancel = true);
                LibC.StopIgnoring(SignalNumbers.Continue);
            }

            _originalLimit?.Apply();
            try
            {
                return Process.Start(start);
            }
            finally
            {
                if (_originalLimit is not null)
                {
                    FileLimit.Raise();
                }
            }
        }
    }

    // As in Go, SIGHUP and SIGINT stay ignored, because nohup and the background jobs of a shell rely on that.
    private static void NormalizeSignals()
    {
        foreach (int number in (int[])[SignalNumbers.Quit, SignalNumbers.Terminate, SignalNumbers.Child])
        {
            LibC.StopIgnoring(number);
        }

        foreach (int number in OperatingSystem.IsLinux() ? SignalNumbers.Unnoticed : [])
        {
            LibC.IgnoreOnlyHere(number);
        }

        // The runtime's handler would set the terminal's attributes. In the background, the kernel responds by stopping
        // the whole process group. An ignored SIGCONT still resumes the process.
        LibC.Ignore(SignalNumbers.Continue);
        LibC.Unblock(SignalNumbers.NeverBlocked);
    }

    // The pool starts a thread for each processor as soon as it has that much work, and only a lower maximum revises
    // that goal. The runtime refuses these calls if the user has configured the number.
    private static void CapThreadPool()
    {
        if (Environment.ProcessorCount > MaxProcessors)
        {
            ThreadPool.GetMinThreads(out _, out int minPorts);
            ThreadPool.GetMaxThreads(out int maxWorkers, out int maxPorts);
            _ = ThreadPool.SetMinThreads(MaxProcessors, minPorts) && ThreadPool.SetMaxThreads(MaxProcessors, maxPorts)
                && ThreadPool.SetMaxThreads(maxWorkers, maxPorts);
        }
    }
}
