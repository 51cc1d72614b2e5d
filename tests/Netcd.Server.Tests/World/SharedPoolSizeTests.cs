using Netcd.Etcd.Heap;

namespace Netcd.Server.Tests.World;

public sealed class SharedPoolSizeTests
{
    [Theory]
    [InlineData(16_384, 8, 512)]
    [InlineData(192, 2, 96)]
    [InlineData(192, 64, 32)]
    public void Pool_keeps_fewer_arrays_if_each_processor_has_little_memory(long heapMiB, int processors, long kept) =>
        Assert.Equal(kept, SharedPoolSize.For(heapMiB << 20, processors));
}
