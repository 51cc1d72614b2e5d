using Netcd.Core.Runtime.Scheduling;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Scheduling;

public sealed class MaintenancePaceTests
{
    private const int Slice = 1 << 20;

    private readonly StepWorld _world = new() { AvailableMemory = 64 << 20 };
    private readonly RequestScheduler _scheduler;

    public MaintenancePaceTests() =>
        _scheduler = new(_world, new(_world.Clock, true, new()), 1, () => 1, new MetricRegistry(), TestTasks.Create());

    private MaintenancePace Pace => _scheduler.Maintenance;

    [Theory]
    [InlineData(1, 20, 10, true)]
    [InlineData(1, 20, 1, false)]
    [InlineData(1, 3, 1000, false)]
    [InlineData(20, 40, 10, false)]
    public void Only_a_queue_at_the_log_causes_a_pause(int usual, int took, int entries, bool pauses)
    {
        Pace.OnLogged(Ms(usual), 1, 100);
        Pace.OnLogged(Ms(took), entries, 100);

        Assert.Equal(pauses, Pace.PauseAfter(Ms(1)) > TimeSpan.Zero);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(2, 18)]
    [InlineData(5000, 30)]
    public void Pauses_are_bounded_and_end_a_second_after_any_overload(int slice, int pause)
    {
        Pace.OnWaited(TimeSpan.FromHours(1), 100_000);
        Assert.Equal(Ms(pause), Pace.PauseAfter(Ms(slice)));

        _world.ManualClock.Advance(Ms(1000));
        Assert.Equal(TimeSpan.Zero, Pace.PauseAfter(Ms(slice)));
    }

    [Fact]
    public async Task A_wait_in_a_fair_queue_causes_a_pause()
    {
        var flow = new Flow("client", "1", "");
        var held = await _scheduler.Responses.ReserveAsync(default, flow, _scheduler.Responses.Capacity);
        var waiting = _scheduler.Responses.ReserveAsync(default, flow, 1).AsTask();

        _world.ManualClock.Advance(Ms(100));
        held.Dispose();
        (await Soon.Async(waiting)).Dispose();

        Assert.Equal(Ms(9), Pace.PauseAfter(Ms(1)));
    }

    [Theory]
    [InlineData(true, 1000, true)]
    [InlineData(true, 2 << 20, false)]
    [InlineData(false, 2 << 20, true)]
    public async Task A_transfer_yields_unless_the_log_that_it_holds_has_grown(bool holdsLog, int logged, bool pauses)
    {
        var transfer = new PacedTransfer(Pace, _world) { HoldsLog = holdsLog };
        Pace.OnLogged(Ms(1), 1, logged);
        Pace.OnWaited(Ms(500));

        Task inside = transfer.AdvanceAsync(Slice - 1, default).AsTask();
        Task end = transfer.AdvanceAsync(1, default).AsTask();

        Assert.Equal((true, !pauses), (inside.IsCompleted, end.IsCompleted));
        _world.ManualClock.Advance(Ms(30));
        await Soon.Async(end);
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);
}
