using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;
using static Netcd.WebConsole.Tests.VerdictTests;

namespace Netcd.WebConsole.Tests;

/// <summary>Faults that leave the members running, and must still be reported.</summary>
public sealed class TrueHealthTests
{
    [Theory]
    [InlineData("netcd_backup_failing 1\nnetcd_backup_failure{cause=\"key\"} 1", "degraded", "backup key")]
    [InlineData("netcd_backup_failing 1\nnetcd_backup_failure{cause=\"credentials\"} 1", "degraded", "have expired")]
    [InlineData("netcd_backup_failing 1\nnetcd_backup_failure{cause=\"proof\"} 1", "degraded", "proof has failed")]
    [InlineData("netcd_config_file_invalid 1", "degraded", "could not restart")]
    [InlineData("netcd_disk_free_inodes 0", "degraded", "out of inodes")]
    [InlineData("netcd_client_locked_out 1", "degraded", "certificate is rejected")]
    [InlineData("netcd_logins_failing 1", "degraded", "as root to see")]
    [InlineData("netcd_backup_needs_other_key{timeline=\"1-ab\"} 1", "healthy", "the other key: 1-ab")]
    [InlineData("netcd_backup_loss{cause=\"x\",first=\"2\",last=\"9\",timeline=\"1-ab\"} 1", "healthy", "2 to 9")]
    [InlineData("netcd_snapshot_omits_v2_keys 1", "healthy", "leave out the v2 keys")]
    [InlineData("netcd_backup_proof_missing_bytes 5", "healthy", "no room to prove")]
    [InlineData("netcd_backup_proof_interval_seconds 60\nnetcd_backup_proof_timestamp_seconds 1", "healthy", "proven")]
    [InlineData("netcd_ca_last_use_timestamp_seconds{ca=\"A\",port=\"peer\"} 1", "healthy", "A was last used")]
    public void The_finding_names_the_cause(string metrics, string state, string words)
    {
        OverviewAnswer overview = OverviewWith(metrics);

        Assert.Equal(state, overview.State);
        Assert.Contains(words, string.Concat(overview.Risks.Select(static risk => risk.Title + risk.Reason)));
    }

    [Theory]
    [InlineData("max-request-bytes", 2, "degraded")]
    [InlineData("max-txn-ops", 2, "degraded")]
    [InlineData("max-user-rate", 2, "healthy")]
    [InlineData("max-txn-ops", 1, "healthy")]
    public void Different_request_limits_are_named(string flag, int other, string state)
    {
        OverviewAnswer overview = Overview.Of(Sample([With(0, 1), With(1, other), Member(2, true)]), 0);

        Assert.Equal(state, overview.State);
        Assert.Equal(other != 1, overview.Risks.Any(risk => risk.Reason.Contains($"--{flag} is 1 on a, and 2 on b")));

        MemberSample With(int number, int limit)
        {
            byte[] page = System.Text.Encoding.UTF8.GetBytes($"\nnetcd_request_limit{{flag=\"{flag}\"}} {limit}\n");
            return Member(number, true) with { Figures = MemberFigures.Of(new(page), DateTimeOffset.UnixEpoch) };
        }
    }

    [Theory]
    [InlineData("3.6.14", "", "restart a with --emulated-version=3.7")]
    [InlineData("3.6.14", "3.6.0", "then restart a with --emulated-version=3.7")]
    [InlineData("3.7.0", "", null)]
    public void A_member_that_keeps_the_cluster_at_a_lower_version_is_named(string version, string target, string? step)
    {
        MemberSample lower = Member(0, true);
        lower.Status!.Version = version;
        lower.Status.DowngradeInfo = new() { Enabled = target.Length > 0, TargetVersion = target };

        OverviewAnswer overview = Overview.Of(Sample([lower, Member(1, true), Member(2, true)]), 0);

        Assert.Equal(step is null, overview.Next is null);
        Assert.Contains(step ?? "", overview.Next?.Text ?? "");
    }

    [Theory]
    [InlineData("", "degraded")]
    [InlineData("netcd_backup_revision 5", "healthy")]
    public void A_removed_setting_is_a_finding_unless_a_member_records(string more, string state)
    {
        var page = new MetricsPage(System.Text.Encoding.UTF8.GetBytes($"\nnetcd_backup_setting_removed 1\n{more}\n"));
        MemberFigures figures = MemberFigures.Of(page, DateTimeOffset.UnixEpoch);

        Assert.Equal(state, Overview.Of(Sample([Member(0, true) with { Figures = figures }]), 0).State);
    }
}
