using Netcd.Core.Bootstrap;
using Netcd.Core.State.Backend;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Core.MvccTests;

public sealed class LookupReadAheadTests
{
    [Theory]
    [InlineData(4 << 20, true)]
    [InlineData(1 << 30, false)]
    public void Lookups_read_only_their_own_pages_if_the_database_does_not_fit_in_memory(long memory, bool isExact)
    {
        var disk = new MemoryDisk();
        using (var fixture = new StoreFixture(disk))
        {
            fixture.Put("key", new string('v', 4 << 20)).Dispose();
            fixture.Commit();
        }

        var world = new StepWorld { Disk = disk, AvailableMemory = memory };
        var options = new MemberOptions
        {
            Name = "m",
            DataDirectory = "/data",
            InitialCluster = "",
            PeerUrls = [],
            ClientUrls = [],
        };
        var hooks = BackendHooks.Standalone(static e => throw e);
        var files = new MemberFiles(options, world, new MetricRegistry(), NullLog.Instance, hooks);

        using BackendStore backend = files.OpenBackend();

        Assert.Equal(isExact, backend.Snapshot.Pages.Keys.IsWorthAnnouncing);
    }
}
