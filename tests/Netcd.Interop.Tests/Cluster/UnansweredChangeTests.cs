using System.Globalization;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Cluster;

/// <summary>A membership change can time out and still take effect. The test cluster must not repeat it then.</summary>
public sealed class UnansweredChangeTests
{
    [ExtendedFact]
    public async Task A_member_whose_addition_timed_out_is_found_in_the_member_list()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = Subject.Times(2),
            HasRelays = true,
            Arguments = static _ => ["--strict-reconfig-check=false"],
        });
        await cluster.RunAsync(async () =>
        {
            // The leader keeps the change in its log. It therefore wins the next election and commits the change.
            ClusterMember leader = cluster.Members[0];
            await cluster.MoveLeaderAsync(leader);
            string url = cluster.Network.Add("new").Url;
            long failures = await FailedProposalsAsync(leader);
            cluster.Network.Isolate(leader.Name);
            Task<MemberAddResponse> adding = cluster.AnnounceAsync(url, isLearner: false);
            await Poll.UntilAsync(
                "the change times out",
                ProcessCluster.Patience,
                async () => await FailedProposalsAsync(leader) > failures);
            cluster.Network.Heal();

            MemberAddResponse added = await adding;
            Assert.Equal([url], added.Member.PeerURLs);
            Assert.Equal(3, added.Members.Count);
        });
    }

    private static async Task<long> FailedProposalsAsync(ClusterMember member)
    {
        const string Metric = "etcd_server_proposals_failed_total ";
        using var http = new HttpClient();
        string page = await http.GetStringAsync(new Uri(member.Process.ClientUrl + "/metrics"));
        string line = page.Split('\n').Single(static line => line.StartsWith(Metric, StringComparison.Ordinal));
        return long.Parse(line[Metric.Length..], CultureInfo.InvariantCulture);
    }
}
