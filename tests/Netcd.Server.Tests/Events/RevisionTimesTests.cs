using Netcd.Core.Runtime.Lifecycle;
using Netcd.Server.Sharing;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Events;

public sealed class RevisionTimesTests
{
    [Theory]
    [InlineData(1, 2)]
    [InlineData(5, 0)]
    public void An_age_leads_to_a_revision_unless_older_writes_have_no_time(long first, long beyondTheStart)
    {
        var clock = new ManualTimeProvider();
        long revision = first;
        var times = new RevisionTimes(() => revision, new MemberTasks(NullLog.Instance, static _ => { }), clock);
        times.Begin();

        foreach (long next in (long[])[10, 20])
        {
            revision = next;
            clock.Advance(TimeSpan.FromMinutes(10));
        }

        Assert.Equal(
            [21, 11, beyondTheStart],
            ((int[])[5, 15, 25]).Select(minutes => times.FirstWithin(TimeSpan.FromMinutes(minutes))));
    }
}
