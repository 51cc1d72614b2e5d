using Netcd.Rpc.Http2;

namespace Netcd.Rpc.Tests;

public sealed class BurstLaneTests
{
    [Fact]
    public async Task Lane_with_one_thread_keeps_the_order_of_arrival()
    {
        var lane = new BurstLane(threads: 1);
        List<int> order = [];

        await Soon.In(Task.WhenAll(Enumerable.Range(0, 1000).Select(async i =>
        {
            await lane.Yield();
            order.Add(i);
        })));

        Assert.Equal(Enumerable.Range(0, 1000), order);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Every_piece_runs_and_the_thread_limit_holds(int threads)
    {
        var lane = new BurstLane(threads);
        int running = 0;

        await Soon.In(Task.WhenAll(new int[6].Select(_ => Task.Run(async () =>
        {
            for (int i = 0; i < 1000; i++)
            {
                await lane.Yield();
                Assert.InRange(Interlocked.Increment(ref running), 1, threads);
                Thread.SpinWait(100);
                Interlocked.Decrement(ref running);
                await Task.Yield();
            }
        }))));
    }
}
