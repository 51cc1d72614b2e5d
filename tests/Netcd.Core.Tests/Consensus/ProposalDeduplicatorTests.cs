using Netcd.Core.Replication.Consensus;

namespace Netcd.Core.Tests.Consensus;

public sealed class ProposalDeduplicatorTests
{
    private readonly ProposalDeduplicator _deduplicator = new();

    [Fact]
    public void Proposals_in_any_order_are_accepted_exactly_once()
    {
        var random = new Random(1);
        var accepted = new HashSet<ulong>();
        for (int i = 0; i < 300_000; i++)
        {
            ulong sequence = (ulong)(i + random.Next(1, 5000));
            Assert.Equal(accepted.Add(sequence), Offer(sender: 1, sequence, isCopy: random.Next(2) == 0));
        }
    }

    [Fact]
    public void Proposal_that_is_too_old_to_be_remembered_is_refused()
    {
        Assert.True(Offer(sender: 1, sequence: 1, isCopy: false));
        Assert.True(Offer(sender: 1, sequence: ulong.MaxValue, isCopy: false));

        Assert.False(Offer(sender: 1, sequence: 1, isCopy: true));
    }

    [Fact]
    public void Senders_beyond_the_limit_get_their_originals_accepted_but_no_copies()
    {
        for (ulong sender = 1; sender <= 100; sender++)
        {
            Assert.True(Offer(sender, sequence: 1, isCopy: false));
            Assert.False(Offer(sender, sequence: 1, isCopy: true));
        }
    }

    private bool Offer(ulong sender, ulong sequence, bool isCopy)
    {
        var identity = new ProposalIdentity(sender, sequence, isCopy);
        bool isNew = _deduplicator.IsNew(identity, term: 2);
        if (isNew)
        {
            _deduplicator.OnAppended(identity);
        }

        return isNew;
    }
}
