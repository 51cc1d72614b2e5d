using Netcd.Core.Runtime.Scheduling;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Scheduling;

public sealed class RequestSchedulerTests
{
    // The queues then hold 32 requests, and responses may reserve 64 KiB.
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
    public async Task Handshakes_that_have_begun_or_come_from_elsewhere_pass_a_storm()
    {
        HeavyWork work = Create().Work;
        var order = new List<string>();

        // This method now occupies the only worker, so all steps are queued before the first one runs.
        await work.WaitAsync(default, Greedy);
        Task[] storm = [.. Enumerable.Range(0, 20).Select(_ => StepAsync("storm", "10.0.0.1", true))];
        await Soon.Async(
            Task.WhenAll([.. storm, StepAsync("begun", "10.0.0.1", false), StepAsync("other", "10.0.0.2", true)]));

        Assert.Equal(["begun", "other", .. Enumerable.Repeat("storm", 20)], order);

        async Task StepAsync(string name, string address, bool isFirst)
        {
            Assert.Equal(EtcdError.None, await work.WaitForHandshakeAsync(address, isFirst));
            order.Add(name);
        }
    }

    [Theory]
    [InlineData(4, 4)]
    [InlineData(64, 16)]
    public void Hashes_and_conversions_use_at_most_16_processors(int visible, int used)
    {
        var scheduler =
            new RequestScheduler(
                new StepWorld { ProcessorCount = visible }, Pace(true), 1, () => 1, new(), TestTasks.Create());

        Assert.Equal(used, scheduler.Hashes.Capacity);
        Assert.Equal(used * Create().Conversions.Capacity, scheduler.Conversions.Capacity);
    }

    [Fact]
    public async Task Work_of_a_caller_that_has_left_is_dropped() =>
        Assert.Equal(EtcdError.RequestCanceled, await Create().Work.WaitAsync(new(new GoneCalls(), ""), Greedy));

    [Fact]
    public async Task Slow_client_cannot_reserve_the_memory_that_others_need()
    {
        ResourcePool pool = Create().Responses;
        var held = await pool.ReserveAsync(default, Greedy, 50 << 10);

        var second = pool.ReserveAsync(default, Greedy, 1000).AsTask();
        var modest = pool.ReserveAsync(default, Modest, 1000).AsTask();

        Assert.Equal((false, true), (second.IsCompleted, modest.IsCompleted));
        held.Dispose();
        (await Soon.Async(second)).Dispose();
        (await modest).Dispose();
        Assert.Equal(0, pool.Used);
    }

    [Fact]
    public void Queues_share_one_bound_and_refuse_the_heaviest_client_of_all()
    {
        RequestScheduler scheduler = Create();
        scheduler.Writes.Enter((int)Heap);
        _ = scheduler.Responses.ReserveAsync(default, Greedy, Heap).AsTask();

        Task[] writes = [.. new int[32].Select(async _ => await scheduler.Writes.WaitAsync(default, Greedy))];
        Task[] reads = [.. new int[5].Select(_ => scheduler.Responses.ReserveAsync(default, Modest, Heap).AsTask())];

        Assert.Equal((27, 5), (scheduler.Writes.Waiting, scheduler.Responses.Waiting));
        Assert.Equal((5, 0), (writes.Count(call => call.IsCompleted), reads.Count(call => call.IsCompleted)));
    }

    [Fact]
    public void Client_that_is_spread_over_several_queues_is_refused_by_its_total()
    {
        RequestScheduler scheduler = Create();
        scheduler.Writes.Enter((int)Heap);
        _ = scheduler.Responses.ReserveAsync(default, Greedy, Heap).AsTask();

        Task[] greedy =
        [
            .. new int[10].Select(async _ => await scheduler.Writes.WaitAsync(default, Greedy)),
            .. new int[10].Select(_ => scheduler.Responses.ReserveAsync(default, Greedy, Heap).AsTask()),
        ];
        Task[] modest = [.. new int[14].Select(async _ => await scheduler.Writes.WaitAsync(default, Modest))];

        Assert.Equal((2, 0), (greedy.Count(call => call.IsCompleted), modest.Count(call => call.IsCompleted)));
    }

    [Fact]
    public void Client_with_few_large_requests_is_refused_before_one_with_more_small_ones()
    {
        WriteWindow writes = Create().Writes;
        writes.Enter((int)Heap);

        Task[] greedy = [.. new int[2].Select(async _ => await writes.WaitAsync(default, Greedy, 1, 52 << 10))];
        Task[] modest = [.. new int[8].Select(async _ => await writes.WaitAsync(default, Modest))];

        Assert.Equal((1, 0), (greedy.Count(call => call.IsCompleted), modest.Count(call => call.IsCompleted)));
    }

    [Fact]
    public void Client_is_refused_in_the_queue_where_it_holds_the_most_memory()
    {
        RequestScheduler scheduler = Create();
        scheduler.Writes.Enter((int)Heap);
        _ = scheduler.Responses.ReserveAsync(default, Greedy, Heap).AsTask();

        Task[] large =
            [.. new int[2].Select(async _ => await scheduler.Writes.WaitAsync(default, Greedy, 1, 52 << 10))];
        Task[] small = [.. new int[8].Select(_ => scheduler.Responses.ReserveAsync(default, Greedy, Heap).AsTask())];

        Assert.Equal((1, 0), (large.Count(call => call.IsCompleted), small.Count(call => call.IsCompleted)));
    }

    [Fact]
    public void Among_equal_clients_the_last_to_arrive_is_refused()
    {
        WriteWindow writes = Create().Writes;
        writes.Enter((int)Heap);

        Task[] calls =
            [.. Enumerable.Range(0, 34).Select(async i => await writes.WaitAsync(default, new Flow($"{i}", "", "")))];

        Assert.Equal([32, 33], Enumerable.Range(0, calls.Length).Where(i => calls[i].IsCompleted));
    }

    [Fact]
    public void Memory_plan_fits_into_the_heap_and_follows_its_limit()
    {
        var world = new StepWorld { AvailableMemory = Heap };
        ResourcePool pool = new RequestScheduler(world, Pace(true), 1, () => 1, new(), TestTasks.Create()).Uploads;
        long before = pool.Capacity;

        world.AvailableMemory *= 4;

        Assert.Equal(4 * before, pool.Capacity);
        Assert.InRange(MemoryPlan.TakenParts, 1, MemoryPlan.Parts);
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
        new(new StepWorld { AvailableMemory = heap }, Pace(isFair), 1, () => 1, new(), TestTasks.Create());

    private static MaintenancePace Pace(bool isOn) => new(new StepWorld().Clock, isOn, new MetricRegistry());

    private sealed class GoneCalls : ICallInspector
    {
        public Flow FlowOf(object call) => Greedy;

        public bool IsGone(object call) => true;

        public Task? WaitForReader(object call) => null;
    }
}
