using Netcd.Core.Replication.Consensus;
using Netcd.Core.Tests.Clusters;
using Netcd.Raft;

namespace Netcd.Core.Tests.Consensus;

public sealed class FollowerReadsTests
{
    [Theory]
    [InlineData(3, 1)]
    [InlineData(5, 2)]
    public void Read_at_a_follower_takes_one_round_trip_only_if_two_members_are_a_quorum(int voters, int roundTrips)
    {
        TestCluster cluster = new TestCluster(5, voters).Start();
        TestMember follower = cluster.Members.First(member => member != cluster.Leader);
        cluster.Do(() => follower.PutAsync("k", "v"));
        cluster.Network.Delay = (_, _) => TimeSpan.FromMilliseconds(30);
        cluster.RunFor(TimeSpan.FromSeconds(1));
        long began = cluster.Schedule.Now;

        Assert.Equal("v", cluster.Do(() => follower.GetAsync("k")));

        Assert.Equal(roundTrips, Math.Round(TimeSpan.FromTicks(cluster.Schedule.Now - began).TotalMilliseconds / 60));
    }

    [Theory]
    [InlineData(2, 2, true, true)]
    [InlineData(2, 2, false, false)] // The leader has not committed in its term.
    [InlineData(2, 0, true, false)] // etcd sends no term.
    [InlineData(2, 1, true, false)]
    [InlineData(2, 3, true, false)]
    [InlineData(4, 2, true, false)] // A learner.
    [InlineData(9, 2, true, false)] // Not a member.
    [InlineData(1, 2, true, false)] // The leader's own request has come back to it.
    public void Leader_confirms_only_a_voter_of_its_term(ulong from, ulong term, bool commits, bool confirms) =>
        Assert.Equal(confirms, FollowerReads.TryConfirm(Leader(commits), Request(from, term)) is not null);

    [Fact]
    public void Request_that_is_passed_on_keeps_the_term_of_its_reader() =>
        Assert.Equal(0UL, MessageHints.ReaderTermOf(FollowerReads.Stamp(Leader(true), Request(from: 3, term: 0))));

    private static Message Request(ulong from, ulong term) =>
        MessageHints.WithReaderTerm(new Message { Type = MessageType.MsgReadIndex, From = from, To = 1 }, term);

    /// <summary>Returns member 1 as the leader of term 2, with voters 2 and 3 and learner 4.</summary>
    private static RawNode Leader(bool commits)
    {
        var log = new MemoryStorage();
        var node = new RawNode(new RaftConfig
        {
            Id = 1,
            ElectionTick = 10,
            HeartbeatTick = 1,
            Storage = log,
            Random = new Random(1),
            MaxInflightMsgs = 8,
        });
        node.Bootstrap([new(1, default), new(2, default), new(3, default)]);
        Settle();
        node.ApplyConfChange(new ConfChange { Type = ConfChangeType.AddLearnerNode, NodeId = 4 });
        node.Campaign();
        Settle();
        node.Step(new Message { Type = MessageType.MsgVoteResp, From = 2, To = 1, Term = 2 });
        Settle();
        node.Step(new Message { Type = MessageType.MsgAppResp, From = 2, To = 1, Term = 2, Index = commits ? 4u : 3 });
        Assert.True(node.Leads(2));
        return node;

        void Settle()
        {
            while (node.HasReady)
            {
                log.Append(node.Ready().Entries);
                node.Advance();
            }
        }
    }
}
