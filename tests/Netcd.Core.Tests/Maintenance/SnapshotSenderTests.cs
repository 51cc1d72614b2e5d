using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Tests.Clusters;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Maintenance;

public sealed class SnapshotSenderTests
{
    private readonly TestCluster _cluster = new TestCluster(1, 1).Start();

    [Fact]
    public void Snapshots_that_have_arrived_keep_the_log_but_do_not_delay_further_ones()
    {
        SnapshotSender sender = NewSender();
        for (int i = 0; i < 40; i++)
        {
            Assert.True(sender.TryAdd(default));
            _cluster.Schedule.Add(TimeSpan.Zero, () => sender.OnReported(succeeded: true));
            _cluster.RunFor(TimeSpan.FromMilliseconds(1));
        }

        _cluster.RunFor(TimeSpan.FromSeconds(29));
        Assert.True(sender.IsInFlight);
        _cluster.RunFor(TimeSpan.FromSeconds(2));
        Assert.False(sender.IsInFlight);
    }

    [Fact]
    public void The_number_of_snapshots_in_transit_is_limited()
    {
        SnapshotSender sender = NewSender();

        Assert.Equal(16, Enumerable.Range(0, 40).Count(_ => sender.TryAdd(default)));

        sender.OnReported(succeeded: false);
        Assert.True(sender.TryAdd(default));
    }

    // Only the apply loop would use the v2 store and the transport.
    private SnapshotSender NewSender() =>
        new(_cluster.Leader!.Member!.Store, v2: null!, peers: null!, _cluster.Clock, NullLog.Instance)
        {
            Tasks = TestTasks.Create(),
        };
}
