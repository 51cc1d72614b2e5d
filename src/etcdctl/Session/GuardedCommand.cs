using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Threading.Channels;
using Netcd.Client.Leases;

namespace Netcd.Etcdctl.Session;

/// <summary>Runs a command that must not outlive a lock, and passes this process's signals on to it.</summary>
internal sealed class GuardedCommand(CtlContext context, LeaseHandle lease)
{
    private const int Interrupt = 2;
    private const int Quit = 3;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan SignalDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);

    private static readonly (PosixSignal Signal, int Number)[] Forwarded =
    [
        (PosixSignal.SIGHUP, 1), (PosixSignal.SIGINT, Interrupt), (PosixSignal.SIGQUIT, Quit),
        (PosixSignal.SIGTERM, ProcessTree.Terminate),
    ];

    private readonly Channel<int> _signals = Channel.CreateBounded<int>(16);

    /// <summary>Whether the command was stopped while the lock was still held, because renewals had failed.</summary>
    public bool WasStoppedEarly { get; private set; }

    /// <summary>The time until the command must begin to stop, if it is to end before the next holder starts.</summary>
    private TimeSpan SafeTime => lease.TimeLeft - Min(lease.TimeToLive / 3, Grace + SignalDelay);

    /// <summary>Runs a command. After a signal or a loss, it also waits for the command's child processes.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="variables">Additional environment variables.</param>
    /// <param name="lost">Stops the command, by force if necessary.</param>
    /// <param name="interrupted">Keeps the command from being started.</param>
    /// <exception cref="OperationCanceledException">The command was not started.</exception>
    public async Task<ChildResult> RunAsync(
        string[] command, Dictionary<string, string> variables, CancellationToken lost, CancellationToken interrupted)
    {
        PosixSignalRegistration[] handlers = [.. Forwarded.Select(s => Catch(s.Signal, s.Number))];
        try
        {
            interrupted.ThrowIfCancellationRequested();
            using var keyboard = new KeyboardSignals();
            using Process? process = ChildProcess.Start(command, variables, out string problem);
            if (process is null)
            {
                return new ChildResult(null, problem);
            }

            var tree = new ProcessTree(process, variables);
            if (!await WaitAsync(process, tree, keyboard, lost))
            {
                WasStoppedEarly = !lost.IsCancellationRequested;
                await StopAsync(tree);
            }

            await process.WaitForExitAsync(CancellationToken.None);
            return ChildProcess.Describe(process.ExitCode);
        }
        finally
        {
            Array.ForEach(handlers, static handler => handler.Dispose());
        }
    }

    private static TimeSpan Min(TimeSpan x, TimeSpan y) => x < y ? x : y;

    private PosixSignalRegistration Catch(PosixSignal signal, int number) =>
        PosixSignalRegistration.Create(signal, received =>
        {
            received.Cancel = true;
            _signals.Writer.TryWrite(number);
        });

    /// <summary>Returns false if the lock is lost, or is about to be, before the processes have exited.</summary>
    private async Task<bool> WaitAsync(
        Process process, ProcessTree tree, KeyboardSignals keyboard, CancellationToken lost)
    {
        Task exit = process.WaitForExitAsync(lost);
        Task signal = Task.CompletedTask;
        bool isSignaled = false;
        while (!exit.IsCompleted)
        {
            if (SafeTime is not { Ticks: > 0 } rest)
            {
                return false;
            }

            signal = signal.IsCompleted ? _signals.Reader.WaitToReadAsync(CancellationToken.None).AsTask() : signal;
            await Task.WhenAny(exit, signal, Task.Delay(Min(rest, LongestWait), context.Clock, lost));
            isSignaled |= Forward(tree, keyboard);
        }

        if (!isSignaled && !lost.IsCancellationRequested && tree.IsRunning)
        {
            // Ctrl-C can end the command before this process has seen the signal.
            await Task.Delay(SignalDelay, context.Clock, CancellationToken.None);
            isSignaled = Forward(tree, keyboard);
        }

        if (isSignaled && !lost.IsCancellationRequested && tree.IsRunning)
        {
            // A shell starts its background jobs with SIGINT ignored.
            tree.Signal(ProcessTree.Terminate);
            while (tree.IsRunning)
            {
                if (lost.IsCancellationRequested || SafeTime <= TimeSpan.Zero)
                {
                    return false;
                }

                await Task.Delay(PollInterval, context.Clock, CancellationToken.None);
                Forward(tree, keyboard);
            }
        }

        return !lost.IsCancellationRequested;
    }

    private bool Forward(ProcessTree tree, KeyboardSignals keyboard)
    {
        bool any = false;
        for (; _signals.Reader.TryRead(out int number); any = true)
        {
            // The terminal has already sent its signals to the command, and many programs abort at a second Ctrl-C.
            tree.Signal(number is Interrupt or Quit && keyboard.HasReachedChildren() ? 0 : number);
        }

        return any;
    }

    private async Task StopAsync(ProcessTree tree)
    {
        tree.Signal(ProcessTree.Terminate);
        long started = context.Clock.GetTimestamp();
        while (tree.IsRunning && context.Clock.GetElapsedTime(started) < Grace
            && !(WasStoppedEarly && lease.TimeLeft < SignalDelay))
        {
            await Task.Delay(PollInterval, context.Clock);
        }

        tree.Signal(ProcessTree.Kill);
    }
}
