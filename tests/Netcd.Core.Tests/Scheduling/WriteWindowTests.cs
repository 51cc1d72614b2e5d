using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Simulation.World;

namespace Netcd.Core.Tests.Scheduling;

/// <summary>Floods a simulated disk, which syncs everything that waits in a fixed time plus a time per byte.</summary>
public sealed class WriteWindowTests
{
    private const int Cost = 100_000;

    private readonly SimSchedule _schedule = new(1);
    private readonly SimWorld _world;
    private readonly WriteWindow _window;
    private readonly List<Task> _tasks = [];
    private readonly List<TaskCompletionSource> _unsynced = [];
    private readonly List<double> _latencies = [];
    private readonly Random _noise = new(1);
    private (int Milliseconds, int MegabytesPerSecond) _disk;

    public WriteWindowTests()
    {
        _world = new SimWorld(_schedule, new());
        _window = new WriteWindow(TestGates.Context(_world.Clock, isFair: true, _tasks), () => 64 << 20, () => 1);
    }

    [Theory]
    [InlineData(1, 400, 50, 100)]
    [InlineData(50, 100, 1, 400)]
    [InlineData(1, 400, 1, 10)]
    [InlineData(1, 10, 10, 200)]
    public void Flood_gets_most_of_a_disk_that_changes_without_a_long_delay(
        int firstSync, int firstRate, int sync, int rate)
    {
        _disk = (firstSync, firstRate);
        _world.After(TimeSpan.Zero, () => _tasks.AddRange([SyncAsync(), .. new int[1000].Select(_ => WriteAsync())]));
        RunFor(5);

        _disk = (sync, rate);
        RunFor(15);
        RunFor(10);

        Assert.InRange(_latencies.Count * (Cost / 1e6) / 10, rate * 0.5, rate * 1.1);
        Assert.InRange(_latencies.Average(), 0, Math.Max(150, 10 * sync));
    }

    [Fact]
    public void Timeout_shrinks_a_grown_window()
    {
        _disk = (100, 1000);
        _world.After(TimeSpan.Zero, () => _tasks.AddRange([SyncAsync(), .. new int[1000].Select(_ => WriteAsync())]));
        RunFor(10);
        Assert.InRange(_window.Size, 16 << 20, 64 << 20);

        _window.OnTimedOut();

        Assert.Equal(WindowController.UsualSize, _window.Size);
    }

    [Theory]
    [InlineData(4, 100, 8, 100, 30, 16)]
    [InlineData(4, 100, 8, 110, 90, 4)]
    [InlineData(4, 100, 8, 180, 90, 16)]
    [InlineData(8, 100, 4, 50, 90, 8)]
    [InlineData(8, 100, 4, 95, 90, 2)]
    [InlineData(32, 100, 64, 200, 90, 64)]
    [InlineData(64, 100, 64, 100, 90, 32)]
    [InlineData(0.5, 1, 0.5, 1, 900, 1)]
    public void Full_window_grows_only_if_that_is_harmless_or_pays(
        double sizeBefore, int rateBefore, double size, int rate, int milliseconds, int next)
    {
        var previous = new WindowRound((long)(sizeBefore * (1 << 20)), rateBefore, default, WasFull: true);
        var last = new WindowRound((long)(size * (1 << 20)), rate, TimeSpan.FromMilliseconds(milliseconds), true);

        Assert.Equal(next << 20, WindowController.Next(previous, last, maxSize: 64 << 20));
    }

    [Fact]
    public void Member_regains_its_share_when_the_others_keep_large_windows()
    {
        // The disk is saturated, so no window changes the total throughput.
        const double Others = 32 << 20;
        (WindowRound previous, long size, List<double> shares) = (default, WindowController.MinSize, []);
        for (int i = 0; i < 20; i++)
        {
            var last = new WindowRound(size, 100, TimeSpan.FromSeconds(1), WasFull: true, 3 * size / (size + Others));
            (size, previous) = (WindowController.Next(previous, last, maxSize: 64 << 20), last);
            shares.Add(last.Share);
        }

        Assert.InRange(shares.Skip(5).Average(), 0.4, 1);
    }

    [Theory]
    [InlineData(WindowController.MinSize)]
    [InlineData(64 << 20)]
    public void Unused_window_returns_to_its_usual_size(long size)
    {
        for (int i = 0; i < 30; i++)
        {
            size = WindowController.Next(default, new WindowRound(size, 1, TimeSpan.FromSeconds(1), false), 64 << 20);
        }

        Assert.Equal(WindowController.UsualSize, size);
    }

    private async Task SyncAsync()
    {
        while (true)
        {
            TaskCompletionSource[] batch = [.. _unsynced];
            _unsynced.Clear();
            double time = _disk.Milliseconds + (batch.Length * (Cost / 1e3) / _disk.MegabytesPerSecond);
            await Task.Delay(TimeSpan.FromMilliseconds(1 + (time * (0.8 + (0.4 * _noise.NextDouble())))), _world.Clock);
            Array.ForEach(batch, write => write.SetResult());
        }
    }

    private async Task WriteAsync()
    {
        while (await _window.WaitAsync(default, new Flow("greedy", "", ""), Cost) == EtcdError.None)
        {
            long start = _world.Clock.GetTimestamp();
            _window.Enter(Cost);
            _unsynced.Add(new TaskCompletionSource());
            await _unsynced[^1].Task;
            _latencies.Add(_world.Clock.GetElapsedTime(start).TotalMilliseconds);
            _window.OnApplied(Cost, start);
            _window.Leave(Cost);
        }
    }

    private void RunFor(int seconds)
    {
        bool isOver = false;
        _latencies.Clear();
        _schedule.Add(TimeSpan.FromSeconds(seconds), () => isOver = true);
        _schedule.Run(() => isOver, TimeSpan.FromSeconds(2 * seconds));
        Assert.All(_tasks, task => Assert.Null(task.Exception));
    }
}
