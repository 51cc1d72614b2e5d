using Netcd.Etcd.Heap;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.World;

public sealed class MemoryLimitMonitorTests
{
    [Fact]
    public void New_limit_applies_as_far_as_the_address_space_allows()
    {
        long? limit = 100;
        var monitor = new MemoryLimitMonitor(
            () => limit ?? throw new InvalidOperationException(), static () => "", addressSpace: 500,
            new RecordingLog());

        long?[] seen = [.. new long?[] { 100, 200, 200, null, 1000, 80 }.Select(next =>
        {
            limit = next;
            return monitor.Check();
        })];

        Assert.Equal([null, 200, null, null, 250, 80], seen);
    }
}
