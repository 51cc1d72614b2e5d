using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Raft;
using Netcd.Server.Grpc;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Grpc;

public sealed class SlowStagesTests
{
    [Fact]
    public void Stalls_that_overlap_add_up_to_the_time_of_the_call()
    {
        var clock = new ManualTimeProvider();
        var metrics = new MetricRegistry();
        var stages = new SlowStages(metrics, clock);
        clock.Advance(TimeSpan.FromSeconds(3));
        stages.OnViewChanged(new RaftView(1, 1, RaftRole.Leader, 0));
        clock.Advance(TimeSpan.FromSeconds(3));
        new WalMetrics(metrics).SyncSeconds.Observe(3);
        clock.Advance(TimeSpan.FromSeconds(4));
        ApplyMetrics.StallsIn(metrics).Observe(5);
        clock.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(
            ["admission 1", "election 2", "wal-sync 3", "apply 4", "other 5"],
            stages.Of(0, TimeSpan.TicksPerSecond).Select(static part => $"{part.Stage.Name} {part.Time.TotalSeconds}"));
    }
}
