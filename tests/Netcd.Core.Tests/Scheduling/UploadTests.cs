using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Scheduling;

public sealed class UploadTests
{
    private const int Size = 1 << 20;

    // Uploads then have 2 MiB for their turns, and slow ones have 8 MiB.
    private readonly StepWorld _world = new() { AvailableMemory = 64 << 20 };
    private readonly RequestScheduler _scheduler;
    private readonly List<(string Client, bool MayHaveRun)> _aborted = [];

    public UploadTests() =>
        _scheduler = new(_world, new(_world.Clock, true, new()), 1, () => 1, new MetricRegistry(), TestTasks.Create());

    [Fact]
    public async Task Slow_upload_loses_its_turn_and_is_charged_only_for_what_has_arrived()
    {
        using Upload slow = await BeginAsync("slow", 2 * Size);
        slow.OnArrived(64 << 10);
        Task<Upload> waiting = BeginAsync("other");
        Assert.False(waiting.IsCompleted);

        _world.ManualClock.Advance(Upload.CheckInterval);

        (await Soon.Async(waiting)).Dispose();
        Assert.Equal((0, 64 << 10), (_scheduler.Uploads.Used, _scheduler.SlowUploads.Used));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3 * Size)]
    public async Task Slow_upload_that_has_arrived_runs_before_those_that_have_not_begun(int copies)
    {
        using Upload slow = await BeginAsync("client");
        _world.ManualClock.Advance(Upload.CheckInterval);
        using Upload next = await BeginAsync("client", 2 * Size);
        Task<Upload> waiting = BeginAsync("client");

        slow.OnArrived(Size);

        Assert.Equal(EtcdError.None, await Soon.Async(slow.CompleteAsync(copies).AsTask()));
        Assert.Equal((3 * Size, copies), (_scheduler.Uploads.Used, _scheduler.Decoding.Used));
        Assert.False(waiting.IsCompleted);
    }

    [Fact]
    public async Task Uploads_that_share_a_slow_member_are_not_ended()
    {
        Queue<Task<Upload>> waiting = new(Enumerable.Range(0, 60).Select(_ => BeginAsync("client")));
        Dictionary<Upload, int> arriving = [];
        while (waiting.Count + arriving.Count > 0)
        {
            await Soon.TrueAsync(() => waiting.Count(task => !task.IsCompleted) == _scheduler.Uploads.Waiting
                && (_scheduler.Uploads.Waiting == 0 || _scheduler.Uploads.Used >= 2 * Size));
            while (waiting.TryPeek(out Task<Upload>? first) && first.IsCompleted)
            {
                arriving[await waiting.Dequeue()] = 0;
            }

            // The member receives 2.5 MB per second, however many uploads it has admitted.
            int share = 250_000 / arriving.Count;
            foreach (Upload upload in arriving.Keys.ToList())
            {
                upload.OnArrived(arriving[upload] = Math.Min(Size, arriving[upload] + share));
                if (arriving[upload] == Size && arriving.Remove(upload))
                {
                    upload.Dispose();
                }
            }

            _world.ManualClock.Advance(Upload.CheckInterval);
            Assert.Empty(_aborted);
        }
    }

    [Fact]
    public async Task Small_upload_of_another_client_does_not_wait_for_one_that_exceeds_the_pool()
    {
        using Upload large = await BeginAsync("greedy", 3 * Size);

        Assert.True(BeginAsync("modest", Size / 2).IsCompletedSuccessfully);
        Assert.False(BeginAsync("third", Size / 2).IsCompleted);
    }

    [Fact]
    public async Task Connection_with_slow_uploads_is_refused_when_their_memory_is_short()
    {
        Upload slow = await BeginAsync("proxy");
        _world.ManualClock.Advance(Upload.CheckInterval);
        Upload ahead = await BeginAsync("other", 2 * Size);
        Task<EtcdError> waiting = Create("proxy").BeginAsync(Size).AsTask();

        slow.OnArrived(7 * Size);

        Assert.Equal(EtcdError.TooManyRequests, await Create("proxy").BeginAsync(Size));
        ahead.Dispose();
        Assert.Equal(EtcdError.TooManyRequests, await Soon.Async(waiting));
        Assert.Equal(EtcdError.None, await Create("proxy", "another").BeginAsync(Size));
        slow.Dispose();
        Assert.Equal(EtcdError.None, await Create("proxy").BeginAsync(Size));
    }

    [Fact]
    public async Task Upload_keeps_its_turn_while_it_arrives_quickly()
    {
        using Upload upload = await BeginAsync("client");

        for (int arrived = Upload.MinProgress; arrived < Size; arrived += Upload.MinProgress)
        {
            upload.OnArrived(arrived);
            _world.ManualClock.Advance(Upload.CheckInterval);
        }

        Assert.Equal((Size, 0), (_scheduler.Uploads.Used, _scheduler.SlowUploads.Used));
    }

    [Theory]
    [InlineData(true, Size)]
    [InlineData(false, 0)]
    public async Task Complete_request_keeps_its_turn_only_while_the_member_is_busy(bool isBusy, int turns)
    {
        Upload upload = await BeginAsync("client", 2 * Size);
        upload.OnArrived(Size);
        await upload.CompleteAsync(0);
        _scheduler.Writes.Enter(isBusy ? Size : 0);

        _world.ManualClock.Advance(10 * Upload.CheckInterval);

        Assert.Equal((turns, Size - turns), (_scheduler.Uploads.Used, _scheduler.SlowUploads.Used));
        upload.Dispose();
        Assert.Equal((0, 0), (_scheduler.Uploads.Used, _scheduler.SlowUploads.Used));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Shortage_ends_only_uploads_of_the_heaviest_client(bool areComplete)
    {
        int connections = 0;
        foreach (string client in Enumerable.Repeat("greedy", 10).Prepend("modest").Append("modest"))
        {
            Upload upload = await Soon.Async(BeginAsync(client, connection: $"{connections++}"));
            upload.OnArrived(Size);
            await (areComplete ? upload.CompleteAsync(0) : default);
            _world.ManualClock.Advance((Upload.MaxExcuses + 1) * Upload.CheckInterval);
        }

        Assert.Equal(Enumerable.Repeat(("greedy", areComplete), 4), _aborted);
        Assert.Equal(8 * Size, _scheduler.SlowUploads.Used);
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(200, true)]
    public async Task Large_heap_slows_down_a_flood_long_before_memory_is_short(int slowUploads, bool keepsTurn)
    {
        _world.AvailableMemory = 64L << 30;
        Upload last = null!;
        for (int i = 0; i <= slowUploads; i++)
        {
            _world.ManualClock.Advance(Upload.CheckInterval);
            last = await Soon.Async(BeginAsync("flood"));
        }

        _scheduler.SlowUploads.CountArrival(Upload.MinProgress);
        _world.ManualClock.Advance(Upload.CheckInterval);

        Assert.Equal(keepsTurn, last.HasTurn);
    }

    [Fact]
    public async Task Shortage_ends_an_unfinished_upload_before_one_that_runs()
    {
        Upload running = await BeginAsync("client", connection: "1");
        Upload unfinished = await BeginAsync("client", connection: "2");
        _world.ManualClock.Advance(Upload.CheckInterval);
        running.OnArrived(8 * Size);
        await running.CompleteAsync(0);

        unfinished.OnArrived(Size);

        Assert.Equal([("client", false)], _aborted);
    }

    private Upload Create(string client, string connection = "") => new(
        _scheduler, _scheduler.Uploads, default, new Flow(client, connection, ""), ran => _aborted.Add((client, ran)));

    private async Task<Upload> BeginAsync(string client, int bytes = Size, string connection = "")
    {
        Upload upload = Create(client, connection);
        Assert.Equal(EtcdError.None, await upload.BeginAsync(bytes));
        return upload;
    }
}
