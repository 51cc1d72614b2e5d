using System.Net;
using System.Net.Sockets;
using Netcd.Core.Runtime.World;
using Netcd.Etcd.Heap;
using Netcd.Primitives;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http2;
using Netcd.Server.World;
using Netcd.Storage.Disk.Memory;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.World;

/// <summary>Checks which threads may wait for the disk, and that their other work continues meanwhile.</summary>
public sealed class ServingThreadsTests : IDisposable
{
    private readonly RealWorld _world = new(new MemoryDisk());
    private readonly TaskCompletionSource _disk = new();
    private readonly TaskCompletionSource _other = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string?[]> _seen = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static string? Obstacle => ServingThreads.OfProcess.Obstacle;

    public void Dispose()
    {
        _disk.SetResult();
        _world.Dispose();
    }

    [Fact]
    public void Tests_check_the_rule() => Assert.True(DiskWait.IsChecked, $"{DiskWait.CheckVariable} is not set");

    [Fact]
    public async Task A_timer_thread_must_not_wait()
    {
        using ITimer timer = TimerThread.ForPolling(TimeProvider.System).CreateTimer(
            _ => _seen.SetResult([Obstacle]), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);

        Assert.Equal("a timer thread", Assert.Single(await Soon.Async(_seen.Task)));
    }

    [LinuxFact]
    public async Task The_runtime_still_gives_socket_threads_the_expected_name()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task<TcpClient> accepted = listener.AcceptTcpClientAsync();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        (await accepted).Dispose();

        await Soon.TrueAsync(static () => Directory.GetDirectories("/proc/self/task").Any(IsSocketThread));
    }

    [Fact]
    public async Task A_parked_loop_forbids_a_wait_until_it_is_handed_over()
    {
        ILoop raft = _world.CreateLoop("raft", _other.SetResult, Fail);
        ILoop wal = _world.CreateLoop("wal", () =>
        {
            string? before = Obstacle;
            raft.Wake();
            string? parked = Obstacle;
            DiskWait.HandOver();
            _seen.SetResult([before, parked, Obstacle]);
            _disk.Task.Wait();
        }, Fail, LoopWaits.ForOneSync);

        wal.Wake();

        string?[] expected = [null, "a thread on which the raft loop is parked", null];
        Assert.Equal(expected, await Soon.Async(_seen.Task));
        await Soon.Async(_other.Task);
    }

    [Fact]
    public async Task A_loop_that_does_not_wait_is_an_obstacle_itself()
    {
        _world.CreateLoop("raft", () => _seen.SetResult([Obstacle]), Fail).Wake();

        Assert.Equal("the raft loop", Assert.Single(await Soon.Async(_seen.Task)));
    }

    [Fact]
    public async Task The_rest_of_a_batch_is_delivered_while_one_caller_waits()
    {
        _world.CreateLoop("apply", () =>
        {
            _world.Deliver(new Work(WaitForDisk));
            _world.Deliver(new Work(_other.SetResult));
        }, Fail).Wake();

        await Soon.Async(_other.Task);
    }

    [Fact]
    public async Task A_lane_continues_while_one_piece_waits()
    {
        var lane = new BurstLane(threads: 1);

        lane.Enqueue(new Work(WaitForDisk));
        lane.Enqueue(new Work(_other.SetResult));

        await Soon.Async(_other.Task);
    }

    [Theory]
    [InlineData("max", 256)]
    [InlineData("100", 25)]
    public void Waiting_threads_take_only_a_part_of_the_limit_on_tasks(string limit, int expected)
    {
        using var root = new TempFolder();
        Directory.CreateDirectory(root["proc/self"]);
        Directory.CreateDirectory(root["sys/fs/cgroup/pod"]);
        File.WriteAllText(root["proc/self/cgroup"], "0::/pod\n");
        File.WriteAllText(root["sys/fs/cgroup/pod/pids.max"], limit + "\n");
        var threads = new ServingThreads();

        threads.FitInto(CgroupLimit.ReadTasks(root.Path) ?? long.MaxValue);

        Assert.Equal(expected, threads.MaxSubstitutes);
    }

    private static bool IsSocketThread(string task)
    {
        try
        {
            return File.ReadAllText(task + "/comm").TrimEnd() == ServingThreads.SocketThreadName;
        }
        catch (IOException)
        {
            // The thread has ended.
            return false;
        }
    }

    private void Fail(Exception e) => _other.TrySetException(e);

    private void WaitForDisk()
    {
        using DiskWait.Scope wait = DiskWait.Begin();
        _disk.Task.Wait();
    }

    private sealed class Work(Action action) : ICompletion, IThreadPoolWorkItem
    {
        public void Deliver(bool onThisThread) => action();

        public void Execute() => action();
    }
}
