using Netcd.Rpc.Http2;

namespace Netcd.Rpc.Tests;

public sealed class GrowthPacerTests
{
    private readonly ManualClock _clock = new();

    [Fact]
    public void Connections_share_one_rate_and_each_pause_is_bounded()
    {
        var pacer = new GrowthPacer(_clock);

        Assert.Equal([10, 20, 100], new[] { 50, 50, 5000 }.Select(calls => pacer.Reserve(calls).TotalMilliseconds));
        _clock.Advance(TimeSpan.FromMilliseconds(95));
        Assert.Equal(15, pacer.Reserve(50).TotalMilliseconds);
    }

    [Fact]
    public void Only_a_recent_call_of_another_connection_counts_as_a_neighbor()
    {
        var pacer = new GrowthPacer(_clock);
        Assert.False(pacer.HasNeighbor(ownCall: 0));
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.True(pacer.TryNoteCall(_clock.GetTimestamp()));
        Assert.Equal((true, false), (pacer.HasNeighbor(ownCall: 0), pacer.HasNeighbor(_clock.GetTimestamp())));
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.False(pacer.HasNeighbor(ownCall: 0));
    }

    [Fact]
    public void Repeated_burst_counts_as_growth_only_after_a_quiet_period()
    {
        var peak = new CallPeak();
        Assert.Equal((false, true), (peak.IsExceededBy(128), peak.IsExceededBy(1000)));

        peak.Raise(1000);
        peak.Age(load: 500);
        Assert.False(peak.IsExceededBy(1000));
        peak.Age(load: 0);
        Assert.True(peak.IsExceededBy(1000));
    }

    [Fact]
    public void One_burst_is_delayed_by_at_most_a_second()
    {
        var peak = new CallPeak();
        TimeSpan pause = TimeSpan.FromMilliseconds(600);
        peak.Raise(1000);
        Assert.Equal((600, 400), (peak.Grant(pause).TotalMilliseconds, peak.Grant(pause).TotalMilliseconds));

        peak.Age(1000);
        Assert.Equal(TimeSpan.Zero, peak.Grant(pause));
        peak.Age(1000);
        Assert.Equal(pause, peak.Grant(pause));
    }
}
