using Netcd.Server.Limits;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Grpc;

public sealed class RateBucketsTests
{
    [Fact]
    public void Debt_is_paid_with_time_idleness_earns_nothing_and_a_sweep_forgives_nobody()
    {
        var clock = new ManualTimeProvider();
        var buckets = new RateBuckets(100, clock);
        clock.Advance(TimeSpan.FromHours(1));
        buckets.ChargeExtra("greedy", 300);
        Assert.All(Enumerable.Range(0, 5000), other => Assert.Equal(TimeSpan.Zero, buckets.Reserve($"{other}", TimeSpan.Zero)));
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(1.9, buckets.Reserve("greedy", TimeSpan.Zero).TotalSeconds, precision: 3);
        clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(TimeSpan.Zero, buckets.Reserve("greedy", TimeSpan.Zero));
    }

    [Fact]
    public void Waiting_requests_of_a_client_with_large_ones_do_not_run_together()
    {
        var buckets = new RateBuckets(1000, new ManualTimeProvider());
        buckets.ChargeExtra("greedy", 400);
        TimeSpan first = buckets.Reserve("greedy", TimeSpan.MaxValue);
        Assert.Equal(50, (buckets.Reserve("greedy", TimeSpan.MaxValue) - first).TotalMilliseconds, precision: 1);
    }
}
