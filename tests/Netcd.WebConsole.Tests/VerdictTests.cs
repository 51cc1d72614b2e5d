using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sharing;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;

namespace Netcd.WebConsole.Tests;

public sealed class VerdictTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(50);

    [Theory]
    [InlineData("1", "healthy", 0, "Healthy. Single member, no fault tolerance.")]
    [InlineData("11", "healthy", 0, "Healthy. 2 of 2 members up; no fault tolerance.")]
    [InlineData("111", "healthy", 1, "Healthy. 3 of 3 members up; tolerates 1 failure.")]
    [InlineData("11111", "healthy", 2, "Healthy. 5 of 5 members up; tolerates 2 failures.")]
    [InlineData("110", "degraded", 0, "Degraded. 2 of 3 members up. One more failure stops writes.")]
    [InlineData("11110", "degraded", 1, "Degraded. 4 of 5 members up. Tolerates 1 more failure.")]
    [InlineData("100", "down", 0, "Quorum lost: 1 of 3 members up, 2 needed.")]
    [InlineData("000", "unknown", 0, "Unknown. Cannot connect to any member.")]
    public void One_sentence_tells_how_it_is(string answering, string state, int canFail, string sentence)
    {
        OverviewAnswer overview = Overview.Of(Sample([.. answering.Select(static (c, i) => Member(i, c == '1'))]), 0);
        Assert.Equal((state, canFail, sentence), (overview.State, overview.CanFail, overview.Sentence));
    }

    [Fact]
    public void Who_is_missing_is_named_with_the_last_sign()
    {
        MemberSample b = Member(1, false) with { LastSeen = Now.AddSeconds(-40) };
        Assert.StartsWith("Restart b. Last seen 40 s ago.", Overview.Of(Sample([Member(0, true), b, Member(2, true)]), 0).Next?.Text, StringComparison.Ordinal);
        MemberSample c = Member(2, false) with { LastSeen = Now.AddMinutes(-5) };
        Assert.StartsWith("Restart b or c. b was last seen 40 s ago.", Overview.Of(Sample([Member(0, true), c, b]), 0).Next?.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(4, "unless the missing members have taken over themselves")]
    [InlineData(3, "--take-over-accept-loss")]
    public void Lost_quorum_names_the_takeover_and_its_price(int total, string price)
    {
        MemberSample[] members = [.. Enumerable.Range(0, total).Select(static i => Member(i, i >= 2))];

        string? next = Overview.Of(Sample(members), 0).Next?.Text;

        Assert.Contains($"--take-over-from={members[0].Id},{members[1].Id}.", next, StringComparison.Ordinal);
        Assert.Contains(price, next, StringComparison.Ordinal);
        Assert.Matches("First try to bring the missing members back.* last resort.*--take-over-from", next);
    }

    [Fact]
    public void Members_without_a_leader_are_down()
    {
        OverviewAnswer overview = Overview.Of(Sample([.. Enumerable.Range(0, 3).Select(static i => Member(i, true, leader: 0))]), 0);
        Assert.Equal(("down", "No leader: 3 of 3 members up, but writes are failing.", 0), (overview.State, overview.Sentence, overview.CanFail));
    }

    [Fact]
    public void A_full_database_comes_first_with_the_commands_that_help()
    {
        MemberSample full = Member(0, true);
        full.Status!.Errors.Add($"memberID:{full.Member.ID} alarm:NOSPACE ");
        OverviewAnswer overview = Overview.Of(Sample([full, Member(1, true), Member(2, true)]), 0);
        Assert.Equal(("degraded", "Out of space. Keys can be read and deleted, but not written."), (overview.State, overview.Sentence));
        Assert.Equal("etcdctl compact --physical 7 && etcdctl defrag --cluster && etcdctl alarm disarm", overview.Next?.Command);
        Assert.Contains("permanently deletes the history", overview.Next?.Text, StringComparison.Ordinal);
        Assert.Equal(("critical", "a"), (overview.Risks[0].Severity, overview.Risks[0].Member));
    }

    [Fact]
    public void The_quota_is_forecast_from_the_growth()
    {
        MemberSample member = Member(0, true);
        (member.Status!.DbSize, member.Status.DbSizeInUse, member.Status.DbSizeQuota) = (1_000_000, 1_000_000, 2_000_000);
        Assert.DoesNotContain(Overview.Of(Sample([member]), 0).Risks, static risk => risk.Title.Contains("quota", StringComparison.Ordinal));
        RiskAnswer risk = Assert.Single(Overview.Of(Sample([member]), growth: 1_000_000 / 172_800.0).Risks, static risk => risk.Title.Contains("quota", StringComparison.Ordinal));
        Assert.Equal(("warning", "The database of a has used 50% of its quota"), (risk.Severity, risk.Title));
        Assert.Contains("full in 2 days", risk.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void What_runs_out_or_is_slow_is_told_by_member()
    {
        MemberSample member = Member(0, true) with
        {
            Figures = new MemberFigures { At = Now, Syncs = 10, SyncSeconds = 1.2, CertificateEnds = Now.AddDays(3), DiskFree = 100 << 20, Backups = 0, Started = Now.AddDays(-9), Unreached = ["2"] },
        };
        string[] titles = [.. Overview.Of(Sample([member, Member(1, true), Member(2, true)]), 0).Risks.Select(static risk => $"{risk.Severity}: {risk.Title}")];
        Assert.Equal(
            ["critical: The disk of a is nearly full", "critical: A certificate of a expires in 3 days", "warning: The disk of a is slow", "warning: a cannot reach b"],
            titles);
    }

    [Fact]
    public void Clusters_without_a_backup_are_told_so()
    {
        MemberSample member = Member(0, true) with { Figures = new MemberFigures { At = Now, Backups = 0, Started = Now.AddDays(-9) } };
        Assert.Contains(Overview.Of(Sample([member]), 0).Risks, static risk => risk.Title == "No backup for at least 9 days");
        member = member with { Figures = member.Figures! with { Backups = 1, LastBackup = Now.AddHours(-2) } };
        Assert.DoesNotContain(Overview.Of(Sample([member]), 0).Risks, static risk => risk.Title.Contains("backup", StringComparison.Ordinal));
    }

    [Fact]
    public void Settings_that_will_stop_the_cluster_are_named()
    {
        MemberSample[] members = [.. Enumerable.Range(0, 3).Select(static i => Member(i, true) with { Figures = new MemberFigures { At = Now, Quota = 1L << (30 + i), Compacted = 0 } })];
        Array.ForEach(members, static member => member.Status!.Header.Revision = 2_000_000);
        Assert.Equal(["The members have different quotas", "The history was never compacted"], Overview.Of(Sample(members), 0).Risks.Select(static risk => risk.Title));
    }

    [Theory]
    [InlineData(true, "healthy", "Cannot connect to c from here")]
    [InlineData(false, "degraded", "c is down")]
    public void An_unreachable_member_is_down_only_if_its_peers_agree(bool isSeen, string state, string risk)
    {
        MemberSample tunnel = Witness(isSeen ? ["2", "3"] : ["2"]) with { Member = new Member() };
        MemberSample[] members = Liveness.Of([tunnel], [Member(0, false), Member(1, false), Member(2, false)]);

        OverviewAnswer overview = Overview.Of(Sample(members), 0);

        Assert.Equal(state, overview.State);
        Assert.Contains(risk, overview.Risks.Select(static found => found.Title));
    }

    [Fact]
    public void A_response_counts_only_for_the_member_that_sent_it()
    {
        MemberSample a = Witness(["2"]);
        MemberSample[] members =
            Liveness.Of([], [.. Enumerable.Range(0, 3).Select(i => a with { Member = Member(i, false).Member })]);

        Assert.Equal([true, true, false], members.Select(static member => member.IsUp));
        Assert.Equal("its address leads to a", members[2].Problem);
    }

    [Theory]
    [InlineData("netcd_disk_wal_stall_seconds 3", true, "serves from memory")]
    [InlineData("netcd_disk_backend_stall_seconds 8", false, "refuses requests")]
    [InlineData("netcd_disk_wal_stall_seconds 0.4", true, null)]
    [InlineData("netcd_disk_backend_stall_seconds 2", true, null)]
    public void A_stalled_disk_is_named(string metric, bool answers, string? effect)
    {
        var page = new MetricsPage(System.Text.Encoding.UTF8.GetBytes($"\n{metric}\n"));
        MemberSample b = Member(1, answers) with { Figures = MemberFigures.Of(page, Now) with { MemberId = "2" } };

        OverviewAnswer overview = Overview.Of(Sample(Liveness.Of([], [Witness(["2", "3"]), b, Member(2, true)])), 0);

        Assert.Equal(effect is null ? ("healthy", 1) : ("degraded", 0), (overview.State, overview.CanFail));
        if (effect is not null)
        {
            RiskAnswer risk = Assert.Single(overview.Risks);
            Assert.Equal(("critical", "The disk of b has stalled"), (risk.Severity, risk.Title));
            Assert.Contains(effect, risk.Reason, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("netcd_database_repairing 1", false, "degraded", "b is repairing its damaged database")]
    [InlineData("netcd_database_damaged_pages 2", true, "degraded", "The database of b is damaged")]
    [InlineData("netcd_wal_damaged 1", true, "degraded", "A WAL or snapshot file of b is damaged")]
    [InlineData(
        "netcd_divergent_member{member_id=\"3\"} 1", true, "degraded", "c has different keys than the majority")]
    [InlineData("netcd_divergent_member{member_id=\"0\"} 1", true, "degraded", "The members have different keys")]
    [InlineData("netcd_damaged_files_set_aside 1", true, "healthy", "b has repaired damaged data")]
    [InlineData("", true, "healthy", "b is scrubbing its data")]
    public void Damage_and_scrubs_are_reported(string metric, bool answers, string state, string title)
    {
        string text = $"\n{metric}\nnetcd_scrub_progress_ratio {(metric.Length > 0 ? "1" : "0.5")}\n";
        var page = new MetricsPage(System.Text.Encoding.UTF8.GetBytes(text));
        MemberSample b = Member(1, answers) with { Figures = MemberFigures.Of(page, Now) with { MemberId = "2" } };

        OverviewAnswer overview = Overview.Of(Sample(Liveness.Of([], [Witness(["2", "3"]), b, Member(2, true)])), 0);

        Assert.Equal((state, title), (overview.State, Assert.Single(overview.Risks).Title));
    }

    [Theory]
    [InlineData("", "The members last agreed on their keys at revision 40. The keys of a could not be compared.")]
    [InlineData(
        "netcd_divergent_member{member_id=\"3\"} 1\nnetcd_divergence_revision{bound=\"agreed\",member_id=\"3\"} 40\n"
        + "netcd_divergence_revision{bound=\"differed\",member_id=\"3\"} 42",
        "last agreed at revision 40, and differed at revision 42")]
    public void The_comparison_of_keys_is_reported_with_its_revisions(string metrics, string expected)
    {
        string text = "\nnetcd_scrub_progress_ratio 1\nnetcd_divergence_refusing 0\n"
            + $"netcd_peer_agreed_revision{{member_id=\"3\"}} 40\n{metrics}\n";
        var page = new MetricsPage(System.Text.Encoding.UTF8.GetBytes(text));
        MemberSample b = Member(1, true) with { Figures = MemberFigures.Of(page, Now) with { MemberId = "2" } };

        OverviewAnswer overview = Overview.Of(Sample(Liveness.Of([], [Witness(["2", "3"]), b, Member(2, true)])), 0);

        Assert.Contains(expected, overview.Risks is [var risk] ? risk.Reason : overview.Agreement);
    }

    [Theory]
    [InlineData("damaged", false)]
    [InlineData("unverified", false)]
    [InlineData("redundant", true)]
    public void Kept_data_is_shown_with_its_size_and_is_deletable_only_if_it_is_redundant(string state, bool deletable)
    {
        OverviewAnswer overview = OverviewWith(
            $"netcd_set_aside_bytes{{path=\"/d/x\",state=\"{state}\"}} 512\n"
            + $"netcd_damaged_files_set_aside {(state == "damaged" ? 1 : 0)}");

        Assert.Contains("/d/x (512 B)", Assert.Single(overview.Risks).Reason);
        Assert.Equal(deletable, overview.Risks[0].Reason.Contains("delete"));
    }

    [Fact]
    public void A_cluster_that_began_empty_beside_its_backup_is_not_healthy() =>
        Assert.Equal("degraded", OverviewWith("netcd_backup_has_other_history 1").State);

    [Fact]
    public void Backups_that_cannot_expire_are_listed_with_their_sizes()
    {
        RiskAnswer risk = Assert.Single(OverviewWith(
            "netcd_backup_revision 9\nnetcd_backup_kept_bytes{timeline=\"1-ab\"} 200\n"
            + "netcd_backup_kept_bytes{timeline=\"2-cd\"} 300").Risks);

        Assert.Equal("2 backup timelines with 500 B will never expire", risk.Title);
        Assert.Contains("2-cd (300 B) and 1-ab (200 B)", risk.Reason);
    }

    [Fact]
    public void A_proxy_that_refuses_is_named_instead_of_TLS_flags()
    {
        const string Cause = "the proxy p:3128 did not connect to a:2379: 403 Forbidden";
        string problem = ProxyFailure.In($"connection error: desc = \"transport: Error while dialing: {Cause}\"")!;
        ClusterSample sample = Sample(Liveness.Of([], [Member(0, false) with { Problem = problem }]));

        Assert.Equal($"a: {Cause}. {ProxyFailure.Advice}", Overview.Of(sample, 0).Next!.Text);
    }

    [Fact]
    public void A_replaced_backup_location_is_a_warning() =>
        Assert.Contains("have vanished", Assert.Single(OverviewWith("netcd_backup_location_replaced 1").Risks).Title);

    internal static OverviewAnswer OverviewWith(string metrics)
    {
        var page = new MetricsPage(System.Text.Encoding.UTF8.GetBytes($"\n{metrics}\nnetcd_scrub_progress_ratio 1\n"));
        MemberSample b = Member(1, true) with { Figures = MemberFigures.Of(page, Now) with { MemberId = "2" } };
        return Overview.Of(Sample(Liveness.Of([], [Witness(["2", "3"]), b, Member(2, true)])), 0);
    }

    [Theory]
    [InlineData("netcd_database_repair_lacks_source 1", "put its intact database file back")]
    [InlineData("netcd_database_repair_missing_bytes 3000000", "Free 3 MiB")]
    public void A_waiting_repair_is_explained_even_if_no_member_serves(string metric, string advice)
    {
        string text = $"\n{metric}\nnetcd_database_repairing 1\nnetcd_scrub_progress_ratio 1\n";
        var page = new MetricsPage(System.Text.Encoding.UTF8.GetBytes(text));
        MemberSample b = Member(1, false) with { Figures = MemberFigures.Of(page, Now) with { MemberId = "abc" } };

        OverviewAnswer overview = Overview.Of(Sample(Liveness.Of([], [b])), 0);

        Assert.Contains(advice, overview.Next!.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_witness_no_member_is_called_down()
    {
        MemberSample[] members = Liveness.Of([], [Member(0, true), Member(1, false), Member(2, false)]);

        OverviewAnswer overview = Overview.Of(Sample(members), 0);

        Assert.Equal(("unknown", null), (overview.State, overview.Next?.Command));
    }

    [Fact]
    public void The_write_rate_is_zero_as_soon_as_the_quorum_is_lost()
    {
        MemberSample a = Member(0, true) with
        {
            Figures = new MemberFigures { At = Now, Puts = 900 },
            FiguresBefore = new MemberFigures { At = Now.AddSeconds(-10), Puts = 0 },
        };
        var history = new SampleHistory();

        history.Add(Sample(a, Member(1, true), Member(2, false)));
        history.Add(Sample(a, Member(1, false), Member(2, false)));

        Assert.Equal([90, 0], history.Points.Select(static point => point.PutsPerSecond));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1000)]
    public void Only_sustained_growth_is_forecast(bool isBurst, double expected)
    {
        var history = new SampleHistory();
        for (int second = 0; second <= 700; second += 5)
        {
            long size = isBurst ? (second > 300 ? 500_000_000 : 0) : second * 1000;
            history.AddOwn(new MemberFigures { At = Now.AddSeconds(second), Puts = 3 * second }, size);
        }

        Assert.Equal(expected, history.Growth);
        Assert.All(history.Points.Skip(1), static point => Assert.Equal(3, point.PutsPerSecond));
    }

    [Fact]
    public void A_critical_finding_of_all_members_is_listed_once_and_is_not_healthy()
    {
        var figures = new MemberFigures { At = Now, Quota = 100_000_000, BackupFails = true };
        MemberSample[] members = [.. Enumerable.Range(0, 3).Select(i => Member(i, true) with { Figures = figures })];
        Array.ForEach(members, static member => member.Status!.DbSize = 96_000_000 + (long)member.Member.ID);

        OverviewAnswer overview = Overview.Of(Sample(members), 0);

        Assert.Equal(
            ["The database of c has used 96% of its quota", "The backup of a is failing (also b and c)"],
            overview.Risks.Select(static risk => risk.Title));
        Assert.StartsWith("At 100 MB ", overview.Risks[0].Reason, StringComparison.Ordinal);
        Assert.StartsWith("At risk.", overview.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void Reports_reveal_the_writer_the_cause_of_an_overload_and_different_rules()
    {
        var writer = new ClientCost { User = "writer", Prefix = "/w/", WrittenBytes = 1e6, WaitSeconds = 9 };
        var scanner = new ClientCost { User = "scanner", Prefix = "/s/", Weight = 5_000 };
        MemberReport[] reports = [new() { Clients = { writer }, QuotaHash = 1 }, new() { Clients = { scanner } }];
        MemberSample grown = Member(0, true);
        (grown.Status!.DbSizeInUse, grown.Status.DbSizeQuota) = (5_000_000, 100_000_000);

        Assert.Collection(
            SharingRisks.Of(new() { Members = { reports } }, Sample(Member(0, true)), new(Now.AddSeconds(5), [grown])),
            static risk => Assert.Matches("largest writer is user writer.*/w/", risk.Reason),
            static risk => Assert.Matches("expensive client is user scanner.*/s/", risk.Reason),
            static risk => Assert.Equal("The members have different quota rules", risk.Title));
    }

    [Fact]
    public void A_member_without_metrics_is_not_reported_as_healthy()
    {
        OverviewAnswer overview = Overview.Of(Sample(Member(0, true) with { MetricsProblem = "refused" }), 0);

        Assert.Equal("unknown", overview.State);
        Assert.Contains("backups, certificates, clock and peer connections were not checked", overview.Next!.Text);
    }

    [Fact]
    public void With_a_member_down_the_remedy_clears_the_alarm_although_defragmentation_fails()
    {
        MemberSample a = Member(0, true);
        a.Status!.Errors.Add("memberID:3 alarm:NOSPACE ");

        OverviewAnswer overview = Overview.Of(Sample(a, Member(1, true), Member(2, false)), 0);

        Assert.EndsWith("defrag --cluster; etcdctl alarm disarm", overview.Next!.Command);
    }

    [Fact]
    public void A_member_that_lacks_a_throttle_is_named()
    {
        MemberReport[] reports =
            [new() { Name = "a", Throttles = { new Throttle { User = "u" } } }, new() { Name = "b" }];
        ClusterSample sample = Sample(Member(0, true));

        RiskAnswer risk = Assert.Single(SharingRisks.Of(new() { Members = { reports } }, sample, sample));

        Assert.Equal("A throttle is missing at b", risk.Title);
    }

    private static MemberSample Witness(string[] reached) =>
        Member(0, true) with { Figures = new MemberFigures { At = Now, MemberId = "1", Reached = reached } };

    internal static ClusterSample Sample(params MemberSample[] members) => new(Now, [.. members.OrderBy(static member => member.Name, StringComparer.Ordinal)]);

    internal static MemberSample Member(int number, bool answers, ulong leader = 1)
    {
        string name = ((char)('a' + number)).ToString();
        var member = new Member { ID = (ulong)number + 1, Name = name, ClientURLs = { $"http://{name}:2379" }, PeerURLs = { $"http://{name}:2380" } };
        return new MemberSample(member, answers)
        {
            Status = answers ? new StatusResponse { Version = "3.7.1", Leader = leader, RaftAppliedIndex = 9, Header = new ResponseHeader { Revision = 7, MemberId = member.ID } } : null,
            RoundTrip = answers ? TimeSpan.FromMilliseconds(1) : null,
        };
    }
}
