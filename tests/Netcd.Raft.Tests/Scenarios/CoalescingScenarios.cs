using Netcd.Raft.Tests.Support;

namespace Netcd.Raft.Tests.Scenarios;

public sealed class CoalescingScenarios
{
    private static readonly Func<RaftConfig, RaftConfig> Coalescing = static c => c with { CoalesceMessages = true };

    [Fact]
    public void Proposals_and_a_commit_between_two_readys_reach_a_follower_in_one_append()
    {
        Member leader = Leader(Coalescing);
        leader.Propose("first");
        leader.WorkAndTake();
        ulong first = leader.LastIndex;

        leader.Acknowledge(2, first);
        leader.Propose("second");
        leader.Propose("third");

        Message append = Assert.Single(leader.WorkAndTake(), static message => message.To == 2);
        Assert.Equal((first, 2, first), (append.Index, append.Entries.Length, append.Commit));
    }

    [Fact]
    public void Proposals_beyond_the_message_size_are_all_sent()
    {
        Member leader = Leader(static c => c with { CoalesceMessages = true, MaxSizePerMsg = 0 });
        leader.Propose("first");
        leader.Propose("second");

        Assert.Equal([1, 1], leader.WorkAndTake().Where(static m => m.To == 2).Select(static m => m.Entries.Length));
    }

    [Fact]
    public void A_follower_acknowledges_several_appends_once()
    {
        var follower = Member.Create(2, [1, 2, 3], tune: Coalescing);
        follower.Step(Make.App(1, 2, 1, new EntryId(0, 0), 0, Make.Entries(1, 1)));
        follower.Step(Make.App(1, 2, 1, new EntryId(1, 1), 0, Make.Entries(2, 1)));
        follower.Step(Make.App(1, 2, 1, new EntryId(0, 0), 0, Make.Entries(1, 1)));

        Assert.Equal(2UL, Assert.Single(follower.WorkAndTake()).Index);
    }

    [Fact]
    public void A_new_commit_index_gets_no_response_but_a_repeated_append_does()
    {
        var follower = Member.Create(2, [1, 2, 3], tune: Coalescing);
        follower.Step(Make.App(1, 2, 1, new EntryId(0, 0), 0, Make.Entries(1, 1)));
        follower.WorkAndTake();
        Message commit = Make.App(1, 2, 1, new EntryId(1, 1), 1, []);

        follower.Step(commit);
        Assert.Empty(follower.WorkAndTake());
        Assert.Equal(1UL, follower.Commit);

        follower.Step(commit);
        Assert.Equal(1UL, Assert.Single(follower.WorkAndTake()).Index);
    }

    private static Member Leader(Func<RaftConfig, RaftConfig> tune)
    {
        var leader = Member.Leader(1, [1, 2, 3], tune: tune);
        leader.Acknowledge(2, leader.LastIndex);
        leader.WorkAndTake();
        return leader;
    }
}
