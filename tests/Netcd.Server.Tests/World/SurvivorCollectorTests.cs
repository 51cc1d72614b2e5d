using Netcd.Server.World;

namespace Netcd.Server.Tests.World;

public sealed class SurvivorCollectorTests
{
    [Fact]
    public void Each_full_portion_starts_one_collection()
    {
        var collector = new SurvivorCollector(new SteppingClock());
        int collections = GC.CollectionCount(1);

        Assert.Equal([false, true, false, true], new int[4].Select(_ => collector.TryCollect(300 << 10)).ToArray());
        Assert.True(GC.CollectionCount(1) >= collections + 2);
    }

    [Fact]
    public void Collection_is_followed_by_a_rest_of_twice_its_duration()
    {
        var clock = new SteppingClock { Step = 10 };
        var collector = new SurvivorCollector(clock);
        Assert.True(collector.TryCollect(1 << 20));

        (clock.Now, clock.Step) = (29, 0);
        Assert.False(collector.TryCollect(1 << 20));
        clock.Now = 30;
        Assert.True(collector.TryCollect(0));
    }

    private sealed class SteppingClock : TimeProvider
    {
        public long Now { get; set; }

        public long Step { get; set; }

        public override long GetTimestamp() => (Now += Step) - Step;
    }
}
