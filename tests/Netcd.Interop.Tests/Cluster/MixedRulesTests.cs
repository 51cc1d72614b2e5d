using Netcd.Interop.Tests.Cluster.Load;
using Netcd.Interop.Tests.Support;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Cluster;

/// <summary>Members of different makes decide alike about what is in the log, and none stops at what another proposes.</summary>
public sealed class MixedRulesTests
{
    private const int Calls = 250;

    /// <param name="makes">Releases before 3.5.28 pass over permissions in nested transactions, so they differ from newer ones by themselves.</param>
    [ExtendedTheory]
    [InlineData("3.5 subject 3.5")]
    [InlineData("subject 3.5 subject")]
    public async Task Alarms_users_and_nested_transactions_have_the_same_effect_everywhere(string makes)
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions { Kinds = Subject.Kinds(makes), Arguments = static _ => ["--bcrypt-cost=4"] });
        await cluster.RunAsync(async () =>
        {
            ClusterMember subject = cluster.Members[makes.Split(' ').IndexOf("subject")];
            await ClusterVersion.BecomesAsync(subject.Process, "3.5.0");
            await new RandomCalls(cluster, subject, seed: 0).AddUsersAsync();
            for (int seed = 1; seed <= Subject.Rounds; seed++)
            {
                var calls = new RandomCalls(cluster, subject, seed);
                foreach (ClusterMember leader in cluster.Members)
                {
                    await cluster.MoveLeaderAsync(leader);
                    await calls.RunAsync(Calls);
                    await cluster.EqualAsync();
                }
            }
        });
    }

    [ExtendedFact]
    public async Task A_member_of_3_4_lives_on_when_somebody_asks_for_the_status_of_authentication()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions { Kinds = Subject.Kinds("3.4 subject subject") });
        await cluster.RunAsync(async () =>
        {
            foreach (ClusterMember member in cluster.Members.Skip(1))
            {
                AuthStatusResponse status = await member.CallAsync("Auth/AuthStatus", new AuthStatusRequest(), AuthStatusResponse.Parser);
                Assert.Equal((false, 1UL), (status.Enabled, status.AuthRevision));
            }

            await cluster.HealthyAsync();
            Assert.Equal(3, cluster.Running.Count());
            await cluster.Members[0].RestartAsync();
            await cluster.EqualAsync();
        });
    }
}
