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
    private const string JobVariable = "NETCD_JOB";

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
    private readonly HashSet<int> _delivered = [];
    private Sentinel? _inGroup;
    private Sentinel? _outsideGroup;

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
            variables = new(variables) { [JobVariable] = Guid.NewGuid().ToString("N") };
            _inGroup = Sentinel.Start($"{JobVariable}={variables[JobVariable]}", leavesGroup: false);
            _outsideGroup = Sentinel.Start($"{JobVariable}={variables[JobVariable]}", leavesGroup: true);
            await RefreshSentinelsAsync();
            interrupted.ThrowIfCancellationRequested();
            using Process? process = ChildProcess.Start(command, variables, out string problem);
            if (process is null)
            {
                return new ChildResult(null, problem);
            }

            Guard(process.Id);
            using IDisposable? fallback = _inGroup is null ? DeathSignal.Arm(process.Id) : null;
            var tree = new ProcessTree(process, variables);
            if (!await WaitAsync(process, tree, lost))
            {
                WasStoppedEarly = !lost.IsCancellationRequested;
                await StopAsync(tree);
            }

            await process.WaitForExitAsync(CancellationToken.None);
            return ChildProcess.Describe(process.ExitCode);
        }
        finally
        {
            _inGroup?.Dispose();
            _outsideGroup?.Dispose();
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
    private async Task<bool> WaitAsync(Process process, ProcessTree tree, CancellationToken lost)
    {
        Task exit = process.WaitForExitAsync(lost);
        Task signal = Task.CompletedTask;
        while (!exit.IsCompleted)
        {
            if (SafeTime is not { Ticks: > 0 } rest)
            {
                return false;
            }

            signal = signal.IsCompleted ? _signals.Reader.WaitToReadAsync(CancellationToken.None).AsTask() : signal;
            await Task.WhenAny(exit, signal, Task.Delay(Min(rest, LongestWait), context.Clock, lost));
            await ForwardAsync(tree);
        }

        Guard(process.HasExited ? null : process.Id);
        if (_delivered.Count == 0 && !lost.IsCancellationRequested && tree.IsRunning)
        {
            // Ctrl-C can end the command before this process has seen the signal.
            await Task.Delay(SignalDelay, context.Clock, CancellationToken.None);
            await ForwardAsync(tree);
        }

        if (_delivered.Count > 0 && !lost.IsCancellationRequested && tree.IsRunning)
        {
            // A shell starts its background jobs with SIGINT ignored. The other processes are already stopping.
            tree.Signal(
                ProcessTree.Terminate,
                id => tree.HasEscaped(id) || _delivered.All(number => ProcessTree.Ignores(id, number)));
            while (tree.IsRunning)
            {
                if (lost.IsCancellationRequested || SafeTime <= TimeSpan.Zero)
                {
                    return false;
                }

                await Task.Delay(PollInterval, context.Clock, CancellationToken.None);
                await ForwardAsync(tree);
            }
        }

        return !lost.IsCancellationRequested;
    }

    /// <summary>Passes signals to the processes that lack them, because many programs abort at a second one.</summary>
    private async Task ForwardAsync(ProcessTree tree)
    {
        if (!_signals.Reader.TryPeek(out _))
        {
            return;
        }

        // A supervisor such as systemd signals this process first, and then each of the others.
        await Task.Delay(tree.IsRunning ? SignalDelay : TimeSpan.Zero, context.Clock);
        HashSet<int> received = [];
        while (_signals.Reader.TryRead(out int number))
        {
            received.Add(number);
        }

        await RefreshSentinelsAsync();
        foreach (int number in received)
        {
            bool reachedGroup = _inGroup?.Take(number) ?? (number is Interrupt or Quit && ProcessTree.IsInForeground);
            bool reachedOthers = _outsideGroup?.Take(number) ?? false;
            tree.Signal(number, id => !(ProcessTree.IsInOwnGroup(id) ? reachedGroup : reachedOthers));
            _delivered.Add(number);
        }
    }

    private Task RefreshSentinelsAsync() => Task.WhenAll(
        _inGroup?.RefreshAsync() ?? Task.CompletedTask, _outsideGroup?.RefreshAsync() ?? Task.CompletedTask);

    private void Guard(int? process)
    {
        _inGroup?.Guard(process);
        _outsideGroup?.Guard(process);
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
