using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Risks;
using static Netcd.WebConsole.Tests.VerdictTests;

namespace Netcd.WebConsole.Tests;

public sealed class DivergenceVerdictTests
{
    [Fact]
    public void A_database_that_had_different_keys_is_critical_until_it_is_moved()
    {
        OverviewAnswer overview = OverviewWith("netcd_set_aside_bytes{path=\"/d/db.1\",state=\"divergent\"} 512");

        RiskAnswer risk = Assert.Single(overview.Risks);
        Assert.Equal(("degraded", "critical"), (overview.State, risk.Severity));
        Assert.StartsWith("etcdctl export --from /d/db.1 ", risk.Command);
        Assert.Contains("snapshot restore /d/db.1", risk.Reason);
        Assert.DoesNotContain("repeat the import", risk.Reason);
    }

    [Fact]
    public void One_repair_gives_one_finding_that_offers_only_what_differed()
    {
        OverviewAnswer overview = OverviewWith(
            """
            netcd_set_aside_bytes{path="/d/db-at-7",state="divergent"} 512
            netcd_set_aside_bytes{path="/d/db.1",state="divergent"} 512
            netcd_set_aside_export{export="/d/only-in-db.1.jsonl",path="/d/db.1"} 1
            netcd_backup_revision 5
            netcd_backup_kept_bytes{timeline="2-abcd01"} 100
            """);

        Assert.Equal(
            "etcdctl import --dry-run --overwrite /d/only-in-db.1.jsonl", Assert.Single(overview.Risks).Command);
    }

    [Fact]
    public void A_dispute_that_an_uncompared_member_could_decide_needs_no_restore()
    {
        OverviewAnswer overview =
            OverviewWith("netcd_divergence_refusing 0\nnetcd_divergent_member{member_id=\"0\"} 1");

        Assert.Equal("etcdctl endpoint hashkv --cluster", Assert.Single(overview.Risks).Command);
        Assert.DoesNotContain("restore", overview.Risks[0].Reason);
    }

    [Theory]
    [InlineData(1, "degraded", "faulty ok ok")]
    [InlineData(3, "down", "faulty faulty faulty")]
    public void Members_that_refuse_keys_are_not_shown_as_fine(int refusing, string state, string members)
    {
        OverviewAnswer overview = Overview.Of(
            Sample([.. Enumerable.Range(0, 3).Select(i => Member(i, true) with
            {
                Integrity = new(1, null, 0, false, false, false, ["0"]) { Agreement = new(i < refusing, [], []) },
            })]),
            0);

        Assert.Equal((state, members), (overview.State, string.Join(' ', overview.Members.Select(m => m.State))));
        Assert.Contains("different keys", overview.Sentence);
    }
}
