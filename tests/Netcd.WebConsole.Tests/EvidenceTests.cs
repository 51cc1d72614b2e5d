using System.Text;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sharing;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;

namespace Netcd.WebConsole.Tests;

/// <summary>The overview claims only what its samples show, and its advice fits the members' settings.</summary>
public sealed class EvidenceTests
{
    [Fact]
    public void The_health_is_unknown_before_a_sign_in() =>
        Assert.Equal("unknown", Overview.ForStrangers(new(default, [Sample(1)])).State);

    [Fact]
    public void A_successful_read_rules_out_a_lost_quorum()
    {
        MemberSample Silent(ulong id) => new(Sample(id).Member, false) { IsUnknown = true };

        OverviewAnswer found =
            Overview.Of(new(default, [Sample(1), Silent(2), Silent(3)]) { HasServedRead = true }, 0);

        Assert.Equal("Degraded. Incoming connections to m2 and m3 fail.", found.Sentence);
    }

    [Fact]
    public void A_member_without_a_leader_is_not_healthy() =>
        Assert.Equal("degraded", Of(Sample(1), Sample(2), Sample(3, leader: 0)).State);

    [Theory]
    [InlineData(2, 1, 7, false)]
    [InlineData(2, 2, 7, false)]
    [InlineData(1, 1, 5, false)]
    [InlineData(1, 1, 7, true)]
    [InlineData(3, 3, 7, true)]
    public void Endpoints_with_one_cluster_ID_can_be_split(ulong id, ulong leader, int started, bool isSplit)
    {
        MemberSample first = Sample(1, "process_start_time_seconds 5");
        MemberSample second = Sample(id, $"process_start_time_seconds {started}", leader);

        Assert.Equal(isSplit, EndpointSurvey.Of([first, second], [first.Member, Sample(2).Member]).IsSplit);
    }

    [Theory]
    [InlineData("netcd_ignored_setting{key=\"backup-to\",setting=\"--backup-to\"} 1", "m1 ignores --backup-to")]
    [InlineData("netcd_backup_omits_v2_keys 1", "The backup of m1 leaves out v2 keys")]
    [InlineData("netcd_peer_url_mismatch{configured=\"http://m1:2380\"} 1", "The peer URL of m1 is wrong")]
    public void A_misleading_setting_is_reported(string metric, string title) =>
        Assert.Equal(title, Of(Sample(1, metric)).Risks[0].Title);

    [Theory]
    [InlineData(0, 0, "of --backup-to.")]
    [InlineData(1, 1, "of `backup-to` in the configuration file.")]
    [InlineData(1, 0, "of --backup-to (`backup-to` in a configuration file).")]
    public void Advice_names_flags_or_keys(int first, int second, string end) => Assert.EndsWith(end, Of(
        Sample(1, $"netcd_backup_failing 1\nnetcd_config_file_in_use {first}"),
        Sample(2, $"netcd_config_file_in_use {second}")).Next!.Text);

    [Theory]
    [InlineData("", "unknown")]
    [InlineData("netcd_scrub_progress_ratio 1", "none")]
    [InlineData("netcd_backup_revision 0", "starting")]
    [InlineData("netcd_backup_revision 5", "running")]
    [InlineData("netcd_backup_revision 5\nnetcd_backup_failing 1", "failing")]
    public void The_overview_has_the_state_of_the_backups(string metrics, string state) =>
        Assert.Equal(state, Of(Sample(1, metrics)).Backup!.State);

    [Fact]
    public void An_advertised_URL_that_fails_is_named()
    {
        MemberSample[] members = Liveness.Of([Sample(1)], [new(Sample(1).Member, false) { Problem = "refused" }]);

        Assert.Contains("not at http://m1:2379: refused", Of(members).Next!.Text);
    }

    [Theory]
    [InlineData("client", true)]
    [InlineData("user", true)]
    [InlineData("prefix", false)]
    public void A_throttled_client_is_marked_and_unnamed_load_comes_last(string by, bool isMarked)
    {
        ClientCost[] rows = [new() { Weight = 9 }, new() { User = "app", Prefix = "/a/", Requests = 1, Weight = 1 }];
        var report = new MemberReport { Clients = { rows }, Throttles = { new Throttle { User = "app" } } };

        LoadAnswer load = LoadRanking.Of(new() { Members = { report } }, by, "cost", 5);

        Assert.Equal([("app", isMarked), ("", false)], load.Rows!.Select(row => (row.User, load.IsThrottled(row))));
    }

    [Theory]
    [InlineData("x509: unknown authority", "", "m1 cannot connect to m2: x509: unknown authority.", false)]
    [InlineData("unexpected EOF", "x509: wrong address", "m1 refuses connections: x509: wrong address.", false)]
    [InlineData("connect: connection refused", "x509: a stranger", "connection refused", true)]
    public void The_errors_of_peer_connections_are_passed_on(string error, string refusal, string text, bool isDown)
    {
        string metrics = $"netcd_peer_error{{error=\"{error}\",peer=\"2\"}} 1"
            + (refusal.Length > 0 ? $"\nnetcd_peer_refusal{{error=\"{refusal}\"}} 1" : "");

        OverviewAnswer found = Of(Sample(1, metrics, leader: 0), new(Sample(2).Member, false));

        Assert.Contains(found.Risks, risk => risk.Reason.Contains(text, StringComparison.Ordinal));
        Assert.Equal(isDown, found.Next!.Text.Contains("--take-over-from", StringComparison.Ordinal));
    }

    [Fact]
    public void A_refused_stranger_leaves_the_cluster_healthy() =>
        Assert.Equal("healthy", Of(Sample(1, "netcd_peer_refusal{error=\"x509: expired\"} 1"), Sample(2)).State);

    [Theory]
    [InlineData(118, 0, 0, "degraded")]
    [InlineData(118, 0, 20, "healthy")]
    [InlineData(12, 6, 0, "healthy")]
    public void Many_recent_elections_without_restarts_are_critical(int changes, int starts, int minutes, string state)
    {
        ClusterEvent Event(string kind, int i) =>
            new() { Kind = kind, Text = $"{i}", UnixMilliseconds = minutes * -60_000L };
        var events = new RecentEvents
        {
            Events =
            {
                Enumerable.Range(0, changes).Select(i => Event("leader", i)),
                Enumerable.Range(changes, starts).Select(i => Event("start", i)),
            },
        };

        Assert.Equal(state, Overview.Of(new(DateTimeOffset.UnixEpoch, [Sample(1) with { Events = events }]), 0).State);
    }

    [Fact]
    public void Leader_changes_with_a_tiny_election_timeout_name_its_unit() => Assert.Contains(
        "milliseconds",
        Of(Sample(1, "etcd_server_leader_changes_seen_total 118\nnetcd_election_timeout_seconds 0.01")).Next!.Text);

    [Theory]
    [InlineData(0, 100, null)]
    [InlineData(0, 300_000, "completes no requests")]
    [InlineData(900, 9000, "makes 900 requests")]
    public void Waiting_alone_is_no_load(double requests, double weight, string? text)
    {
        var client = new ClientCost { Address = "a", Requests = requests, Weight = weight, WaitSeconds = 2 };
        var report = new ClusterReport { Members = { new MemberReport { Clients = { client } } } };
        var sample = new ClusterSample(default, [Sample(1)]);

        RiskAnswer[] risks = [.. SharingRisks.Of(report, sample, sample)];

        Assert.Equal(text is null ? 0 : 1, risks.Length);
        Assert.All(risks, risk => Assert.Contains(text!, risk.Reason));
    }

    private static OverviewAnswer Of(params MemberSample[] members) => Overview.Of(new(default, members), 0);

    private static MemberSample Sample(ulong id, string metrics = "", ulong leader = 1) =>
        new(new Member { ID = id, Name = $"m{id}", ClientURLs = { $"http://m{id}:2379" } }, true)
        {
            Status = new StatusResponse { Leader = leader, Header = new() { MemberId = id } },
            Figures = MemberFigures.Of(
                new(Encoding.UTF8.GetBytes($"\n{metrics}\netcd_server_id{{server_id=\"{id}\"}} 1\n")), default),
        };
}
