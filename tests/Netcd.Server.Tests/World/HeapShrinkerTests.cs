using Netcd.Etcd.Heap;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.World;

public sealed class HeapShrinkerTests
{
    [Fact]
    public void Only_much_garbage_starts_a_collection_and_only_one_at_a_time()
    {
        var clock = new ManualTimeProvider();
        using var shrinker = new HeapShrinker(clock);

        Assert.False(shrinker.TryStart(1 << 20));
        Assert.True(shrinker.TryStart(long.MaxValue));
        Assert.False(shrinker.TryStart(long.MaxValue));

        int collections = GC.CollectionCount(0);
        clock.Advance(TimeSpan.FromSeconds(6));
        Assert.True(GC.CollectionCount(0) > collections);
        Assert.True(shrinker.TryStart(long.MaxValue));
    }
}
