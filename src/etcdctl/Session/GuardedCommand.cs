using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Threading.Channels;

namespace Netcd.Etcdctl.Session;

/// <summary>Runs a command that must not outlive a lock, and passes this process's signals on to it.</summary>
internal sealed class GuardedCommand(CtlContext context)
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private static readonly (PosixSignal Signal, int Number)[] Forwarded =
        [(PosixSignal.SIGHUP, 1), (PosixSignal.SIGINT, 2), (PosixSignal.SIGQUIT, 3), (PosixSignal.SIGTERM, 15)];

    private readonly Channel<int> _signals = Channel.CreateBounded<int>(16);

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
            using Process? process = ChildProcess.Start(command, variables, out string problem);
            if (process is null)
            {
                return new ChildResult(null, problem);
            }

            var tree = new ProcessTree(process);
            if (!await WaitAsync(process, tree, lost))
            {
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

    private PosixSignalRegistration Catch(PosixSignal signal, int number) =>
        PosixSignalRegistration.Create(signal, received =>
        {
            // The terminal has already sent its signals to the command, and many programs abort at a second Ctrl-C.
            received.Cancel = true;
            bool hasArrived = signal is PosixSignal.SIGINT or PosixSignal.SIGQUIT && ProcessTree.IsInForeground;
            _signals.Writer.TryWrite(hasArrived ? 0 : number);
        });

    /// <summary>Returns false if the lock is lost before the processes have exited.</summary>
    private async Task<bool> WaitAsync(Process process, ProcessTree tree, CancellationToken lost)
    {
        Task exit = process.WaitForExitAsync(lost);
        bool isSignaled = false;
        while (!exit.IsCompleted)
        {
            await Task.WhenAny(exit, _signals.Reader.WaitToReadAsync(CancellationToken.None).AsTask());
            isSignaled |= Forward(tree);
        }

        if (isSignaled && !lost.IsCancellationRequested && tree.IsRunning)
        {
            // A shell starts its background jobs with SIGINT ignored.
            tree.Signal(ProcessTree.Terminate);
            while (!lost.IsCancellationRequested && tree.IsRunning)
            {
                await Task.Delay(PollInterval, context.Clock, CancellationToken.None);
                Forward(tree);
            }
        }

        return !lost.IsCancellationRequested;
    }

    private bool Forward(ProcessTree tree)
    {
        bool any = false;
        for (; _signals.Reader.TryRead(out int number); any = true)
        {
            tree.Signal(number);
        }

        return any;
    }

    private async Task StopAsync(ProcessTree tree)
    {
        tree.Signal(ProcessTree.Terminate);
        long started = context.Clock.GetTimestamp();
        while (tree.IsRunning && context.Clock.GetElapsedTime(started) < Grace)
        {
            await Task.Delay(PollInterval, context.Clock);
        }

        tree.Signal(ProcessTree.Kill);
    }
}
