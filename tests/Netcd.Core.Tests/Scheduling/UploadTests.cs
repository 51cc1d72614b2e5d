using Netcd.Core.Scheduling;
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

    public UploadTests() => _scheduler = new RequestScheduler(_world, true, 1, new MetricRegistry(), e => throw e);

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
        Assert.Equal(EtcdError.None, await Soon.Async(slow.TakeTurnAsync(2 * Size, isComplete: true).AsTask()));
        Assert.Equal((2 * Size, 0), (_scheduler.Uploads.Used, _scheduler.SlowUploads.Used));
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
        await upload.TakeTurnAsync(Size, isComplete: true);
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
        foreach (string client in Enumerable.Repeat("greedy", 10).Prepend("modest").Append("modest"))
        {
            Upload upload = await Soon.Async(BeginAsync(client));
            upload.OnArrived(Size);
            await upload.TakeTurnAsync(Size, areComplete);
            _world.ManualClock.Advance(2 * Upload.CheckInterval);
        }

        Assert.Equal(Enumerable.Repeat(("greedy", areComplete), 4), _aborted);
        Assert.Equal(8 * Size, _scheduler.SlowUploads.Used);
    }

    private async Task<Upload> BeginAsync(string client, int bytes = Size)
    {
        var upload = new Upload(
            _scheduler, _scheduler.Uploads, default, new Flow(client, "", ""), ran => _aborted.Add((client, ran)));
        Assert.Equal(EtcdError.None, await upload.TakeTurnAsync(bytes, isComplete: false));
        return upload;
    }
}
