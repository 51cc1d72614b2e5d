using System.Runtime.InteropServices;
using Netcd.Primitives.GoText;
using Netcd.Server.Http;
using Netcd.Server.World;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Dump;

/// <summary>
/// Handles SIGQUIT, on which a Go program prints its stacks and exits with status 2. A native .NET program cannot walk
/// its stacks, so this logs the state of each loop and the system call of each thread.
/// </summary>
internal static class QuitDump
{
    private const int ExitStatus = 2;

    // The log itself may be what hangs.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Handles the signal until the result is disposed. The runtime gives its handler a new thread.</summary>
    public static IDisposable Listen(ILog log) => PosixSignalRegistration.Create(PosixSignal.SIGQUIT, signal =>
    {
        signal.Cancel = true;
        var writer = new Thread(() => Write(log)) { Name = "dump", IsBackground = true };
        writer.Start();
        writer.Join(Timeout);
        Environment.Exit(ExitStatus);
    });

    /// <summary>Writes the dump, at the one level that every <c>--log-level</c> shows.</summary>
    public static void Write(ILog log)
    {
        log.Fatal(
            "received SIGQUIT; logging the state of each loop and thread, and exiting",
            [("pool-threads", ThreadPool.ThreadCount), ("queued-work-items", ThreadPool.PendingWorkItemCount)]);
        foreach (LoopActivity loop in LoopActivity.All)
        {
            string? thread = loop.Thread;
            string state = thread is not null ? "in a turn"
                : loop.IsWoken ? "waiting for a thread"
                : "waiting for work";
            log.Fatal("state of a loop", [
                ("loop", loop.Name), ("state", state), ("turn-began-ago", GoDuration.Format(loop.SinceTurn)),
                .. thread is [_, ..] ? (LogField[])[("thread", thread), ("activity", KernelActivity.Of(thread))] : [],
            ]);
        }

        foreach (ThreadFigures thread in ThreadFigures.ReadAll())
        {
            log.Fatal("state of a thread", [
                ("thread", $"{thread.Id}"), ("name", thread.Name), ("state", thread.State),
                ("activity", KernelActivity.Of($"{thread.Id}")), ("cpu-time", GoDuration.Format(thread.Cpu)),
            ]);
        }
    }
}
