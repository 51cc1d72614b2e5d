using Netcd.Server.World;

namespace Netcd.Server.Tests.World;

public sealed class SurvivorCollectorTests
{
    [Fact]
    public void Each_full_portion_starts_one_collection()
    {
        var collector = new SurvivorCollector();
        int collections = GC.CollectionCount(1);

        Assert.Equal([false, true, false, true], new int[4].Select(_ => collector.TryCollect(300 << 10)).ToArray());
        Assert.True(GC.CollectionCount(1) >= collections + 2);
    }
}
