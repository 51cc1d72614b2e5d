using Netcd.Core.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Simulation.World;

namespace Netcd.Core.Tests.Scheduling;

/// <summary>Simulates a flood of writes, usually of 1 MB, in which each write takes a fixed time.</summary>
public sealed class LargeWriteTests
{
    private const int Large = 1_000_000;
    private const int Small = WriteWindow.EntryCost;

    private readonly SimSchedule _schedule = new(1);
    private readonly List<Task> _clients = [];
    private int _applied;

    [Theory]
    [InlineData(5, 5)]
    [InlineData(20, 30)]
    [InlineData(100, 120)]
    public void Slow_writes_are_followed_by_a_bounded_pause(int took, int interval)
    {
        Flood(took, hasNeighbor: true);

        RunFor(100 * interval);

        Assert.InRange(_applied, 97, 101);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Flood_keeps_its_rate_if_it_is_alone_or_scheduling_is_off(bool hasNeighbor, bool isFair)
    {
        WriteWindow window = Flood(took: 20, hasNeighbor, isFair);

        RunFor(2000);

        Assert.InRange(_applied, 290, 303);
        Assert.False(window.TryOvertake("modest", Small));
    }

    [Fact]
    public void Only_a_few_small_writes_overtake_and_the_flood_continues()
    {
        WriteWindow window = Flood(took: 20, hasNeighbor: true);
        Assert.False(window.TryOvertake("modest", Large));

        int overtaken = 0;
        for (; overtaken < 100 && window.TryOvertake("modest", Small); overtaken++)
        {
            window.Enter(Small);
        }

        RunFor(3000);
        Assert.Equal(32, overtaken);
        Assert.InRange(_applied, 97, 101);
    }

    [Theory]
    [InlineData(1, 10, true, 375)]
    [InlineData(1, 15, true, 94)]
    [InlineData(4, 15, true, 375)]
    [InlineData(1, 15, false, 1500)]
    public void Small_window_is_reduced_only_if_the_flood_makes_writes_slow(int idle, int took, bool hasNeighbor, int n)
    {
        WriteWindow window = Flood(took, hasNeighbor, cost: Small, writers: 2000, idle: idle);

        RunFor(20 * took);

        Assert.InRange(_applied, 18 * n, 22 * n);
    }

    [Theory]
    [InlineData(5, 94)]
    [InlineData(50, 375)]
    public void Small_window_is_reduced_by_a_minority_of_slow_writes_but_not_by_rare_ones(int slowEvery, int inFlight)
    {
        WriteWindow window = Flood(5, hasNeighbor: true, cost: Small, writers: 2000, idle: 1, slowEvery: slowEvery);

        Assert.InRange(window.Used / Small, inFlight - 10, inFlight + 10);
    }

    private WriteWindow Flood(
        int took, bool hasNeighbor, bool isFair = true, int cost = Large, int writers = 9, int idle = 0,
        int slowEvery = int.MaxValue)
    {
        var world = new SimWorld(_schedule, new());
        GateContext context = TestGates.Context(world.Clock, isFair, _clients);
        var window = new WriteWindow(context, 3 * Large);
        int writes = 0;
        window.OnIdleWrite(TimeSpan.FromMilliseconds(idle));
        world.After(
            TimeSpan.Zero, () => _clients.AddRange([NeighborAsync(), .. new int[writers].Select(_ => WriteAsync())]));
        RunFor(1001);
        return window;

        async Task NeighborAsync()
        {
            while (hasNeighbor)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), world.Clock);
                window.OnRemoteWrite(Small);
            }
        }

        async Task WriteAsync()
        {
            while (await window.WaitAsync(default, new Flow("greedy", "", ""), cost) == EtcdError.None)
            {
                long start = world.Clock.GetTimestamp();
                window.Enter(cost);
                await Task.Delay(TimeSpan.FromMilliseconds(++writes % slowEvery == 0 ? 4 * took : took), world.Clock);
                window.OnEnded(cost, start);
                _applied++;
            }
        }
    }

    private void RunFor(int milliseconds)
    {
        bool isOver = false;
        _applied = 0;
        _schedule.Add(TimeSpan.FromMilliseconds(milliseconds), () => isOver = true);
        _schedule.Run(() => isOver, TimeSpan.FromMilliseconds(2 * milliseconds));
        Assert.All(_clients, client => Assert.Null(client.Exception));
    }
}
