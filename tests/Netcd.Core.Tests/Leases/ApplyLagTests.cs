using Netcd.Core.Duties.Leader;

namespace Netcd.Core.Tests.Leases;

public sealed class ApplyLagTests
{
    // Each character is a tick at which the entry is not applied yet. Since the previous tick, the leader has deleted
    // many keys (D), deleted one (d), done nothing (.), or deleted many and made a renewal wait (R).
    [Theory]
    [InlineData("....", false)]
    [InlineData(".....", true)]
    [InlineData("ddddd", true)]
    [InlineData("DDDDDDDDDDDDDDD", false)]
    [InlineData("..DD...", false)]
    [InlineData("DD....", true)]
    [InlineData("DDDDDDR", true)]
    [InlineData("RDDDDDDDD", true)]
    public void Mass_deletion_pauses_leases_only_if_it_delays_a_renewal_or_gets_stuck(string ticks, bool isLagging)
    {
        var lag = new ApplyLag();
        long keys = 2_000_000;
        lag.Observe(applied: 1, committed: 1, keys, isRenewalWaiting: true);

        foreach (char tick in ticks)
        {
            keys -= tick switch { '.' => 0, 'd' => 1, _ => 100_000 };
            lag.Observe(applied: 1, committed: 2, keys, isRenewalWaiting: tick == 'R');
        }

        Assert.Equal(isLagging, lag.IsLagging);
        lag.Observe(applied: 2, committed: 2, keys, isRenewalWaiting: false);
        Assert.False(lag.IsLagging);
    }
}
