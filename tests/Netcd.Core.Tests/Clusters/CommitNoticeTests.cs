using Netcd.Protocol.Errors;
using Netcd.Raft;

namespace Netcd.Core.Tests.Clusters;

public sealed class CommitNoticeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_acknowledges_an_entry_again_only_if_the_leader_missed_it(bool isLost)
    {
        TestCluster cluster = new TestCluster(3, 3).Start();
        cluster.RunFor(TimeSpan.FromSeconds(10));
        TestMember[] followers = [.. cluster.Members.Where(member => member != cluster.Leader)];
        int acknowledgments = 0;

        // The commit must come after the acknowledgment, so the other follower is slow.
        cluster.Network.Delay = (from, _) => TimeSpan.FromMilliseconds(from == followers[1].Url ? 50 : 0);
        cluster.Network.Rewrite = message =>
            message.Type == MessageType.MsgAppResp && message.From == followers[0].Id
                && ++acknowledgments == 1 && isLost
                    ? message with { Index = message.Index - 1 }
                    : message;

        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync("k", "v")));
        cluster.RunFor(TimeSpan.FromSeconds(2));

        Assert.Equal(isLost ? 2 : 1, acknowledgments);
        Assert.Equal("v", cluster.Do(() => followers[0].GetAsync("k")));
    }
}
