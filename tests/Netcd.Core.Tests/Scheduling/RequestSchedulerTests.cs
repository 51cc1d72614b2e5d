using Netcd.Core.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Scheduling;

public sealed class RequestSchedulerTests
{
    // Each queue then holds 32 requests, and responses may reserve 128 KiB.
    private const long Heap = 1 << 20;

    private static readonly Flow Greedy = new("greedy", "1", "");
    private static readonly Flow Modest = new("modest", "2", "");

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 20)]
    public async Task Modest_client_overtakes_a_backlog_unless_scheduling_is_off(bool isFair, int position)
    {
        WriteWindow writes = Create(isFair).Writes;
        writes.Enter((int)Heap);
        var order = new List<Flow>();
        Task[] calls = [.. Enumerable.Repeat(Greedy, 20).Append(Modest).Select(async flow =>
        {
            await writes.WaitAsync(default, flow);
            order.Add(flow);
        })];

        writes.Leave((int)Heap);
        await Soon.Async(Task.WhenAll(calls));

        Assert.Equal(position, order.IndexOf(Modest));
    }

    [Fact]
    public async Task Full_queue_refuses_only_the_longest_flow()
    {
        WriteWindow writes = Create().Writes;
        writes.Enter((int)Heap);
        Task<EtcdError>[] calls = [.. Enumerable.Repeat(Greedy, 40).Append(Modest)
            .Select(async flow => await writes.WaitAsync(default, flow))];

        writes.Leave((int)Heap);
        EtcdError[] results = await Soon.Async(Task.WhenAll(calls));

        Assert.Equal(EtcdError.None, results[^1]);
        Assert.Equal(9, results.Count(error => error == EtcdError.TooManyRequests));
    }

    [Fact]
    public async Task Work_of_a_caller_that_has_left_is_dropped() =>
        Assert.Equal(EtcdError.RequestCanceled, await Create().Work.WaitAsync(new(new GoneCalls(), ""), Greedy));

    [Fact]
    public async Task Slow_client_cannot_reserve_the_memory_that_others_need()
    {
        ResourcePool pool = Create().Responses;
        var held = await pool.ReserveAsync(default, Greedy, 100 << 10);

        var second = pool.ReserveAsync(default, Greedy, 1000).AsTask();
        var modest = pool.ReserveAsync(default, Modest, 1000).AsTask();

        Assert.Equal((false, true), (second.IsCompleted, modest.IsCompleted));
        held.Dispose();
        (await Soon.Async(second)).Dispose();
        (await modest).Dispose();
        Assert.Equal(0, pool.Used);
    }

    [Theory]
    [InlineData(20, true, true)]
    [InlineData(20, false, false)]
    [InlineData(0, true, false)]
    [InlineData(1000, true, false)]
    public async Task Uploads_start_slowly_only_while_other_members_write_little(int pause, bool isFair, bool isSlow)
    {
        var world = new StepWorld { AvailableMemory = 1 << 30 };
        var scheduler = new RequestScheduler(world, isFair, 1, new MetricRegistry(), e => throw e);
        for (int i = 0; i < 3; i++)
        {
            world.ManualClock.Advance(TimeSpan.FromMilliseconds(pause));
            scheduler.Writes.OnRemoteWrite(WriteWindow.EntryCost);
        }

        var uploads = new int[5].Select(_ => ReserveAsync(Greedy)).ToArray();

        Assert.Equal((isSlow, isSlow ? 2 : 0), (scheduler.Writes.IsSmall, scheduler.Uploads.Waiting));
        (await uploads[0]).Dispose();
        await Soon.Async(Task.WhenAll(uploads));
        Assert.True(ReserveAsync(Modest).IsCompleted);

        Task<ResourcePool.Reservation> ReserveAsync(Flow flow) =>
            scheduler.Uploads.ReserveAsync(default, flow, 1_000_000).AsTask();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Login_of_another_connection_gets_a_spare_thread_unless_scheduling_is_off(bool isFair)
    {
        ResourcePool logins = Create(isFair).Logins;
        using var running = await logins.ReserveAsync(default, Greedy, 1);

        Flow[] flows = [Greedy, Modest, Modest with { Connection = "3" }];

        Assert.Equal(
            [false, isFair, false], flows.Select(f => logins.ReserveAsync(default, f, 1).AsTask().IsCompleted));
    }

    [Fact]
    public async Task Concurrent_reservations_all_finish()
    {
        ResourcePool pool = Create().Responses;

        await Soon.Async(Task.WhenAll(Enumerable.Range(0, 8).Select(client => Task.Run(async () =>
        {
            for (int i = 0; i < 1000; i++)
            {
                using var memory = await pool.ReserveAsync(default, new Flow($"{client % 3}", "", ""), 1000 << client);
                Assert.Equal(EtcdError.None, memory.Error);
                await Task.Yield();
            }
        }))));

        Assert.Equal((0, 0), (pool.Used, pool.Waiting));
    }

    [Fact]
    public void Write_window_ignores_a_slow_write_among_fast_ones()
    {
        WriteWindow writes = Create(heap: 1 << 30).Writes;
        writes.Enter(3 << 20);

        writes.OnIdleWrite(TimeSpan.FromMilliseconds(1));
        writes.OnIdleWrite(TimeSpan.FromMilliseconds(60));

        Assert.False(writes.IsOpen);
    }

    [Fact]
    public void Write_window_grows_when_idle_writes_are_slow()
    {
        WriteWindow writes = Create(heap: 1 << 30).Writes;
        writes.Enter(3 << 20);
        Assert.False(writes.IsOpen);

        writes.OnIdleWrite(TimeSpan.FromMilliseconds(60));

        Assert.True(writes.IsOpen);
    }

    [Fact]
    public void Totals_are_bounded_and_keep_the_expensive_flows()
    {
        var totals = new FlowTotals();
        totals.Add(Greedy, new FlowCost { Worked = TimeSpan.FromSeconds(1) });

        for (int i = 0; i < 3 * FlowTotals.MaxFlows; i++)
        {
            totals.Add(new Flow($"{i}", "", ""), new FlowCost { Waited = TimeSpan.FromTicks(1) });
        }

        Assert.InRange(totals.Ranked().Length, 1, FlowTotals.MaxFlows);
        Assert.Equal(Greedy, totals.Ranked()[0].Key);
    }

    private static RequestScheduler Create(bool isFair = true, long heap = Heap) =>
        new(new StepWorld { AvailableMemory = heap }, isFair, 1, new MetricRegistry(), e => throw e);

    private sealed class GoneCalls : ICallInspector
    {
        public Flow FlowOf(object call) => Greedy;

        public bool IsGone(object call) => true;

        public Task? WaitForReader(object call) => null;
    }
}
