using Netcd.Core.World;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Lifecycle;

/// <summary>Starts a member's background tasks, observes their failures and lists them. Thread-safe.</summary>
/// <remarks>
/// A task must end soon after its token is canceled. From then on its failures are ignored, because the parts that it
/// uses are being stopped, and no further task starts.
/// </remarks>
internal sealed class MemberTasks(ILog log, Action<Exception> onFault)
{
    /// <summary>How long a stop waits for the tasks.</summary>
    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly List<string> _running = [];
    private TaskCompletionSource? _idle;

    /// <summary>Runs the tasks of a public class that is used without a member. It is never canceled.</summary>
    public static MemberTasks Detached { get; } = new(NullLog.Instance, static _ => { });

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
    public void Run(string name, Func<CancellationToken, Task> work) => _ = RunAsync(name, work);

    /// <summary>Like <see cref="Run"/>, but does nothing while a task of the same name runs.</summary>
    public void RunAlone(string name, Func<CancellationToken, Task> work) => _ = RunAsync(name, work, isAlone: true);

    /// <summary>Starts a task whose exception stops or restarts the member.</summary>
    public void RunVital(string name, Func<CancellationToken, Task> work) => _ = RunAsync(name, work, isVital: true);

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

    /// <summary>Calls an action periodically until the tasks are canceled.</summary>
    public void Every(TimeSpan interval, TimeProvider clock, Action tick) =>
        Own(clock.CreateTimer(_ => tick(), null, interval, interval));

    /// <summary>Disposes a timer, or a part that has one, when the tasks are canceled.</summary>
    public void Own(IDisposable part) => Stopping.Register(part.Dispose);

    /// <summary>Asks all tasks to end.</summary>
    public void Cancel() => _stop.Cancel();

    /// <summary>Completes as soon as nothing runs.</summary>
    public Task WhenIdle()
    {
        lock (_gate)
        {
            return _running.Count == 0 ? Task.CompletedTask
                : (_idle ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private async Task RunAsync(
        string name, Func<CancellationToken, Task> work, bool isAlone = false, bool isVital = false)
    {
        lock (_gate)
        {
            if (_stop.IsCancellationRequested || (isAlone && _running.Contains(name)))
            {
                return;
            }

            _running.Add(name);
        }

        try
        {
            await work(Stopping);
        }
        catch (Exception e)
        {
            if (isVital && !_stop.IsCancellationRequested)
            {
                onFault(e);
            }
            else if (e is not OperationCanceledException && !_stop.IsCancellationRequested)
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
