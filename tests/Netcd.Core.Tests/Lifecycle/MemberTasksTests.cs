using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Lifecycle;

public sealed class MemberTasksTests
{
    private readonly RecordingLog _log = new();
    private readonly List<Exception> _faults = [];
    private readonly MemberTasks _tasks;

    public MemberTasksTests() => _tasks = new MemberTasks(_log, _faults.Add);

    [Fact]
    public void A_failure_is_logged_and_that_of_a_vital_task_stops_the_member()
    {
        _tasks.Run("ordinary", static _ => throw new IOException("first"));
        _tasks.RunVital("vital", static _ => throw new IOException("second"));

        Assert.True(_log.Has("task=ordinary error=first"));
        Assert.Equal("second", Assert.Single(_faults).Message);
        Assert.Empty(_tasks.Running);
    }

    [Fact]
    public async Task A_stop_waits_for_running_tasks_ignores_their_failures_and_starts_no_others()
    {
        var end = new TaskCompletionSource();
        _tasks.RunVital("slow", _ => end.Task);
        _tasks.Cancel();
        _tasks.Run("late", static _ => new TaskCompletionSource().Task);
        Task idle = _tasks.WhenIdle();
        Assert.Equal(["slow"], _tasks.Running);
        Assert.False(idle.IsCompleted);

        end.SetException(new ObjectDisposedException("database"));

        await idle;
        Assert.Empty(_faults);
    }

    [Fact]
    public void Periodic_tasks_do_not_overlap_and_their_timers_end_with_the_stop()
    {
        var clock = new ManualTimeProvider();
        int ticks = 0;
        _tasks.Every("timer", TimeSpan.FromSeconds(1), clock, () =>
        {
            ticks++;
            _tasks.RunAlone("check", static _ => new TaskCompletionSource().Task);
        });

        clock.Advance(TimeSpan.FromSeconds(1));
        clock.Advance(TimeSpan.FromSeconds(1));
        _tasks.Cancel();
        clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(2, ticks);
        Assert.Equal(["check"], _tasks.Running);
    }

    [Fact]
    public void A_failed_tick_is_logged_and_the_next_one_runs()
    {
        var clock = new ManualTimeProvider();
        int ticks = 0;
        _tasks.Every("timer", TimeSpan.FromSeconds(1), clock, () => throw new IOException($"tick{++ticks}"));

        clock.Advance(TimeSpan.FromSeconds(1));
        clock.Advance(TimeSpan.FromSeconds(1));

        Assert.True(_log.Has("task=timer error=tick2"));
    }

    [Fact]
    public void A_monitor_that_hangs_is_not_started_again_and_is_waited_for()
    {
        var clock = new ManualTimeProvider();
        _tasks.Monitor("hung", TimeSpan.FromSeconds(1), clock, static _ => new TaskCompletionSource().Task);

        clock.Advance(TimeSpan.FromSeconds(1));
        clock.Advance(TimeSpan.FromSeconds(1));
        _tasks.Cancel();

        Assert.Equal(["hung"], _tasks.Running);
        Assert.False(_tasks.WhenIdle().IsCompleted);
    }

    [Fact]
    public void Only_monitors_continue_between_a_withdrawal_and_the_stop()
    {
        var clock = new ManualTimeProvider();
        var ticks = new List<string>();
        _tasks.Every("duty", TimeSpan.FromSeconds(1), clock, () => ticks.Add("duty"));
        _tasks.Monitor("monitor", TimeSpan.FromSeconds(1), clock, () => ticks.Add("monitor"));

        _tasks.Withdraw();
        clock.Advance(TimeSpan.FromSeconds(1));
        _tasks.Cancel();
        clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(["monitor"], ticks);
    }

    [Fact]
    public async Task A_worker_starts_during_a_stop_and_its_failure_is_a_fault()
    {
        _tasks.Cancel();

        _tasks.RunWorker("worker", static () => throw new IOException("failed"));

        await _tasks.WhenIdle();
        Assert.Equal("failed", Assert.Single(_faults).Message);
    }

    [Fact]
    public async Task Blocking_work_of_any_part_is_waited_for()
    {
        using var release = new ManualResetEventSlim();
        IWorld world = new MemberWorld(new ThreadWorld(), _tasks);
        world.RunInBackground("purge", release.Wait);
        _tasks.Cancel();
        Assert.False(world.Block(_tasks.WhenIdle(), TimeSpan.Zero));

        release.Set();

        await _tasks.WhenIdle();
        Assert.Empty(_tasks.Running);
    }
}
