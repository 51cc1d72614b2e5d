using Netcd.Core.Runtime.World;
using Netcd.Protocol.Errors;
using Netcd.Simulation.World;

namespace Netcd.Core.Tests.Clusters;

/// <summary>What waits for a log or for members that do not keep up takes memory, so there is a limit.</summary>
public sealed class UncommittedTests
{
    [Fact]
    public void A_leader_refuses_what_it_cannot_commit_in_time_and_keeps_what_it_took()
    {
        var cluster = new TestCluster(61, 3);
        foreach (TestMember member in cluster.Members)
        {
            // Limits of a few kilobytes instead of a gigabyte, and no other rare branch.
            member.Branches = RareBranches.Only(BuggifyPoint.SmallRaftBatches);
        }

        cluster.Start().Agree();
        TestMember leader = cluster.Leader!;
        TestMember[] others = [.. cluster.Members.Where(m => m != leader)];
        Array.ForEach(others, static m => m.Crash());
        string value = new('v', 3000);
        Task<EtcdError>? taken = null;
        cluster.Schedule.Add(TimeSpan.Zero, () => taken = leader.PutAsync("taken", value));
        Assert.Equal(EtcdError.ProposalDropped, cluster.Do(() => leader.PutAsync("refused", value)));
        Assert.False(taken!.IsCompleted);

        Array.ForEach(others, static m => m.Start());
        cluster.Run(() => others.All(m => m.IsAnnounced));
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync("later", value)));
        cluster.Agree();
        Assert.Null(cluster.Leader!.Local("refused"));
    }
}
