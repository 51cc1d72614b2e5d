using Netcd.Core.MvccTests;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Core.BackendTests;

public sealed class SlicedCommitTests
{
    [Theory]
    [InlineData(true, 3, 1_000_000, true)]
    [InlineData(false, 3, 1_000_000, false)]
    [InlineData(true, 3000, 1000, false)]
    [InlineData(true, 5, 1_000_000, false)]
    public void Only_large_values_without_a_backlog_are_synced_in_slices(bool isFair, int keys, int size, bool isSliced)
    {
        using var fixture = new StoreFixture(backlogBytes: 16 << 20, isFair: isFair);
        (long unsynced, long peak) = (0, 0);
        fixture.Disk.Faults = operation =>
        {
            unsynced = operation.Kind == DiskOperationKind.SyncData ? 0 : unsynced + operation.Length;
            peak = Math.Max(peak, unsynced);
            return DiskFault.None;
        };
        for (int i = 0; i < keys; i++)
        {
            fixture.Put($"{i}", new string('v', size)).Dispose();
        }

        fixture.Commit();

        Assert.Equal(isSliced, peak < 1_600_000);
        fixture.Kill(seed: 1);
        Assert.All(Enumerable.Range(0, keys), i => Assert.Equal(new string('v', size), fixture.Get($"{i}")));
    }
}
