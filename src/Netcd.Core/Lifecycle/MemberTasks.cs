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

    private const string Loop = "loop";

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly List<(string Name, string Kind)> _running = [];
    private readonly List<(string Name, string Kind)> _loops = [];
    private TaskCompletionSource? _idle;

    /// <summary>Runs the tasks of a public class that is used without a member. It is never canceled.</summary>
    public static MemberTasks Detached { get; } = new(NullLog.Instance, static _ => { });

    /// <summary>Canceled when the tasks must end.</summary>
    public CancellationToken Stopping => _stop.Token;

    /// <summary>The names of the tasks and of the blocking work that have not ended.</summary>
    public string[] Running => [.. Describe().Where(static each => each.Kind != Loop).Select(static each => each.Name)];

    /// <summary>Lists the member's loops, and its tasks and blocking work that have not ended.</summary>
    public (string Name, string Kind)[] Describe()
    {
        lock (_gate)
        {
            return [.. _loops, .. _running];
        }
    }

    /// <summary>Records a loop for <see cref="Describe"/>. The member stops its loops itself, in order.</summary>
    public void AddLoop(string name) => Add(_loops, (name, Loop));

    /// <summary>Starts a task whose failure is logged.</summary>
    public void Run(string name, Func<CancellationToken, Task> work) => _ = RunAsync(name, work);

    /// <summary>Like <see cref="Run"/>, but does nothing while a task of the same name runs.</summary>
    public void RunAlone(string name, Func<CancellationToken, Task> work) => _ = RunAsync(name, work, isAlone: true);

    /// <summary>Starts a task whose exception stops or restarts the member.</summary>
    public void RunVital(string name, Func<CancellationToken, Task> work) => _ = RunAsync(name, work, isVital: true);

    /// <summary>Runs blocking work. It also starts during a stop, because a task may wait for it.</summary>
    public void RunBlocking(IWorld world, string name, Action work)
    {
        (string, string) entry = (name, "blocking work");
        Add(_running, entry);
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
                    OnEnded(entry);
                }
            });
        }
        catch (OutOfMemoryException)
        {
            // The process cannot start a thread.
            OnEnded(entry);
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
        (string, string) entry = (name, isVital ? "vital task" : "task");
        lock (_gate)
        {
            if (_stop.IsCancellationRequested || (isAlone && _running.Contains(entry)))
            {
                return;
            }

            _running.Add(entry);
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
            OnEnded(entry);
        }
    }

    private void Add(List<(string, string)> list, (string, string) entry)
    {
        lock (_gate)
        {
            list.Add(entry);
        }
    }

    private void OnEnded((string, string) entry)
    {
        lock (_gate)
        {
            _running.Remove(entry);
            if (_running.Count == 0)
            {
                _idle?.SetResult();
                _idle = null;
            }
        }
    }
}
