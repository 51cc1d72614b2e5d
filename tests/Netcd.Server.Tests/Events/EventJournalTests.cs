using Netcd.Server.Events;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Events;

public sealed class EventJournalTests
{
    [Fact]
    public void A_full_journal_drops_its_oldest_event_and_says_how_far_it_reaches()
    {
        var clock = new ManualTimeProvider(DateTimeOffset.UnixEpoch);
        var journal = new EventJournal(clock);
        for (int i = 0; i < EventJournal.Capacity + 10; i++)
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            journal.Add("down", 1, "a", "went down");
        }

        Assert.Equal(EventJournal.Capacity, journal.Read().Events.Count);
        Assert.Equal(10_000, journal.Read().SinceUnixMilliseconds);
    }
}
