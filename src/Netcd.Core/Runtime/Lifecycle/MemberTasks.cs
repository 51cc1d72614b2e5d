using Netcd.Core.Runtime.World;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>Starts a member's background tasks, observes their failures and lists them. Thread-safe.</summary>
/// <remarks>
/// A task must end soon after its token is canceled. From then on its failures are ignored, because the parts that it
/// uses are being stopped, and no further task starts. Monitors and workers outlive <see cref="Withdraw"/>, because a
/// member that has left its cluster still serves its operator.
/// </remarks>
internal sealed class MemberTasks(ILog log, Action<Exception> onFault)
{
    /// <summary>How long a stop waits for the tasks.</summary>
    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _stopMonitors = new();
    private readonly List<string> _running = [];
    private TaskCompletionSource? _idle;

    /// <summary>Canceled when the tasks must end.</summary>
    public CancellationToken Stopping => _stop.Token;

    /// <summary>The names of the tasks and of the blocking work that have not ended.</summary>
    public string[] Running
    {
        get
        {
            lock (_gate)
            {
                return [.. _running];
            }
        }
    }

    /// <summary>Starts a task whose failure is logged.</summary>
    public void Run(string name, Func<CancellationToken, Task> work) => _ = RunAsync(name, work, Stopping);

    /// <summary>Like <see cref="Run"/>, but does nothing while a task of the same name runs.</summary>
    public void RunAlone(string name, Func<CancellationToken, Task> work) =>
        _ = RunAsync(name, work, Stopping, isAlone: true);

    /// <summary>Starts a task whose exception stops or restarts the member.</summary>
    public void RunVital(string name, Func<CancellationToken, Task> work) =>
        _ = RunAsync(name, work, Stopping, isVital: true);

    /// <summary>Runs vital work on the thread pool. It also starts during a stop, because calls wait for it.</summary>
    public void RunWorker(string name, Action work) =>
        _ = RunAsync(name, _ => YieldToAsync(work), CancellationToken.None, isVital: true);

    /// <summary>Runs blocking work. It also starts during a stop, because a task may wait for it.</summary>
    public void RunBlocking(IWorld world, string name, Action work)
    {
        lock (_gate)
        {
            _running.Add(name);
        }

        try
        {
            world.RunInBackground(name, () =>
            {
                try
                {
                    work();
                }
                finally
                {
                    OnEnded(name);
                }
            });
        }
        catch (OutOfMemoryException)
        {
            // The process cannot start a thread.
            OnEnded(name);
            throw;
        }
    }

    /// <summary>Starts a task periodically, unless its previous run has not ended.</summary>
    public void Every(string name, TimeSpan interval, TimeProvider clock, Func<CancellationToken, Task> work) =>
        Repeat(name, interval, clock, work, Stopping);

    /// <summary>Calls an action periodically, unless its previous call has not returned.</summary>
    public void Every(string name, TimeSpan interval, TimeProvider clock, Action tick) =>
        Every(name, interval, clock, AsTask(tick));

    /// <summary>Like <c>Every</c>, but continues after <see cref="Withdraw"/>.</summary>
    public void Monitor(string name, TimeSpan interval, TimeProvider clock, Func<CancellationToken, Task> work) =>
        Repeat(name, interval, clock, work, _stopMonitors.Token);

    /// <inheritdoc cref="Monitor(string, TimeSpan, TimeProvider, Func{CancellationToken, Task})"/>
    public void Monitor(string name, TimeSpan interval, TimeProvider clock, Action tick) =>
        Monitor(name, interval, clock, AsTask(tick));

    /// <summary>Disposes a timer, or a part that has one, when the tasks are canceled.</summary>
    public void Own(IDisposable part) => Stopping.Register(part.Dispose);

    /// <summary>Asks all tasks except the monitors to end.</summary>
    public void Withdraw() => _stop.Cancel();

    /// <summary>Asks all tasks to end.</summary>
    public void Cancel()
    {
        _stopMonitors.Cancel();
        _stop.Cancel();
    }

    /// <summary>Completes as soon as nothing runs.</summary>
    public Task WhenIdle()
    {
        lock (_gate)
        {
            return _running.Count == 0 ? Task.CompletedTask
                : (_idle ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private static async Task YieldToAsync(Action work)
    {
        await Task.Yield();
        work();
    }

    private static Func<CancellationToken, Task> AsTask(Action tick) => _ =>
    {
        tick();
        return Task.CompletedTask;
    };

    private void Repeat(
        string name, TimeSpan interval, TimeProvider clock, Func<CancellationToken, Task> work, CancellationToken end)
    {
        void Tick(object? state) => _ = RunAsync(name, work, end, isAlone: true);
        end.Register(clock.CreateTimer(Tick, null, interval, interval).Dispose);
    }

    private async Task RunAsync(
        string name, Func<CancellationToken, Task> work, CancellationToken end, bool isAlone = false,
        bool isVital = false)
    {
        lock (_gate)
        {
            if (end.IsCancellationRequested || (isAlone && _running.Contains(name)))
            {
                return;
            }

            _running.Add(name);
        }

        try
        {
            await work(end);
        }
        catch (Exception e)
        {
            if (isVital && !end.IsCancellationRequested)
            {
                onFault(e);
            }
            else if (e is not OperationCanceledException && !end.IsCancellationRequested)
            {
                BackgroundTasks.Report(e, log, name);
            }
        }
        finally
        {
            OnEnded(name);
        }
    }

    private void OnEnded(string name)
    {
        lock (_gate)
        {
            _running.Remove(name);
            if (_running.Count == 0)
            {
                _idle?.SetResult();
                _idle = null;
            }
        }
    }
}
