using System.Text;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sharing;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;

namespace Netcd.WebConsole.Tests;

/// <summary>The advice names a cause once, and its commands work in the state for which it is given.</summary>
public sealed class AdviceTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_command_for_one_host_names_it() => Assert.Equal(
        "ssh -t h3 'journalctl -u etcd -n 50; sudo systemctl restart etcd' # on m3",
        Of(Up(1), Up(2), Down(3)).Next!.Command);

    [Fact]
    public void Leaked_connections_are_listed_on_the_host_of_their_member()
    {
        const string Full = "netcd_connections{port=\"client\"} 100\nnetcd_connections_limit{port=\"client\"} 100";

        RiskAnswer risk = Assert.Single(Of(Up(1), Up(2, Full), Up(3)).Risks);

        Assert.Equal("ssh -t h2 'ss --tcp --numeric state established' # on m2", risk.Command);
    }

    [Fact]
    public void A_name_or_host_cannot_add_to_a_command()
    {
        var odd = new Member { ID = 3, Name = "a\nb", PeerURLs = { "http://-oX:2380" } };
        Assert.Equal("ssh -t HOST 'date' # on 3", AdviceText.OnHostOf(new(odd, false), "date"));
    }

    [Fact]
    public void A_lost_quorum_is_reported_without_its_consequences() => Assert.Equal(
        "m2 is down (also m3)",
        Assert.Single(Of(Up(1, "netcd_backup_failing 1", leader: 0), Down(2), Down(3)).Risks).Title);

    [Fact]
    public void The_clients_of_a_member_that_is_down_are_no_finding()
    {
        var report = new ClusterReport { Members = { new MemberReport { Id = 3, Name = "m3", Problem = "refused" } } };
        (ClusterSample degraded, ClusterSample healthy) = (new(Now, [Up(1), Down(3)]), new(Now, [Up(1), Up(3)]));

        Assert.Empty(SharingRisks.Of(report, degraded, degraded));
        Assert.Single(SharingRisks.Of(report, healthy, healthy));
    }

    [Fact]
    public void A_new_member_gets_the_scheme_of_the_cluster() =>
        Assert.EndsWith("--peer-urls=https://HOST:2380", Assert.Single(Of(Up(1)).Risks).Command);

    [Fact]
    public void A_voter_that_never_started_is_not_removed_without_a_quorum()
    {
        NextStep next = Of(Up(1, leader: 0), new(new Member(Up(2).Member) { Name = "" }, false)).Next!;

        Assert.Null(next.Command);
        Assert.Contains("--take-over-from=2.", next.Text);
    }

    [Fact]
    public void A_moved_member_gets_its_address_recorded()
    {
        OverviewAnswer found = Of(Up(1, "etcd_network_active_peers{Remote=\"3\"} 0"), Up(2), Up(3, At(9, "m3")));

        Assert.Equal("Degraded. The cluster has the wrong address for m3.", found.Sentence);
        Assert.Equal("etcdctl member update 3 --peer-urls=https://h9:2380", Assert.Single(found.Risks).Command);
    }

    [Theory]
    [InlineData("m1", "m2", "The cluster has the wrong address for m1 and m2")]
    [InlineData("m2", "m1", "m1 and m2 run with the data of another member")]
    public void The_names_tell_swapped_addresses_from_swapped_disks(string first, string second, string title) =>
        Assert.Equal(title, Assert.Single(Of(Up(1, At(2, first), 0), Up(2, At(1, second), 0)).Risks).Title);

    [Theory]
    [InlineData(0, 0, 1000, "critical: The date of m3 is wrong")]
    [InlineData(0, 1000, 1000, "critical: The date of m1 is wrong")]
    [InlineData(9, 9, 9, "warning: The dates of the cluster and this machine are 9 days apart")]
    public void The_majority_decides_whose_date_is_wrong(int first, int second, int third, string finding)
    {
        static MemberSample Ahead(ulong id, int days) =>
            Up(id) with { Figures = Up(id).Figures! with { ClockDifference = TimeSpan.FromDays(days) } };

        RiskAnswer risk = Assert.Single(Of(Ahead(1, first), Ahead(2, second), Ahead(3, third)).Risks);

        Assert.Equal(finding, $"{risk.Severity}: {risk.Title}");
    }

    [Theory]
    [InlineData(false, "etcdctl member remove 4")]
    [InlineData(true, "etcdctl member remove 4 && etcdctl alarm disarm")]
    public void A_learner_with_different_keys_is_not_promoted(bool hasAlarm, string command)
    {
        MemberSample leader = Up(1) with { Integrity = new(1, null, 0, false, false, false, ["4"]) };
        leader.Status!.Errors.AddRange(hasAlarm ? ["memberID:4 alarm:CORRUPT"] : []);
        MemberSample learner = Up(4);
        learner.Member.IsLearner = true;

        RiskAnswer risk = Assert.Single(Of(leader, Up(2), Up(3), learner).Risks);

        Assert.Equal(("The learner m4 has different keys than the voters", command), (risk.Title, risk.Command));
    }

    private static OverviewAnswer Of(params MemberSample[] members) => Overview.Of(new(Now, members), 0);

    private static string At(int host, string name) =>
        $"netcd_peer_url_mismatch{{configured=\"https://h{host}:2380\"}} 1\nnetcd_member_settings{{name=\"{name}\"}} 1";

    private static MemberSample Down(ulong id) => new(Up(id).Member, false);

    private static MemberSample Up(ulong id, string metrics = "", ulong leader = 1) =>
        new(new Member { ID = id, Name = $"m{id}", PeerURLs = { $"https://h{id}:2380" } }, true)
        {
            Status = new StatusResponse { Leader = leader, Header = new() { MemberId = id } },
            Figures = MemberFigures.Of(new(Encoding.UTF8.GetBytes($"\n{metrics}\n")), Now),
        };
}
