using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Duties.Integrity;

/// <summary>The metrics of scrubbing, damage and divergence.</summary>
internal sealed class IntegrityMetrics(MetricRegistry registry)
{
    public Gauge Progress { get; } = registry.Gauge(
        "netcd_scrub_progress_ratio",
        "The part of the database that the running scrub has verified, or 1 if none is running.");

    public Gauge LastScrub { get; } = registry.Gauge(
        "netcd_scrub_last_completed_timestamp_seconds",
        "When the last scrub of all files ended, or 0 if none has since the member started.");

    public Counter ScrubbedBytes { get; } =
        registry.Counter("netcd_scrub_bytes_total", "The bytes that the scrubber has read from the disk.");

    public Counter ScrubFailures { get; } = registry.Counter(
        "netcd_scrub_failures_total", "The scrubs that ended early because a file could not be opened or written.");

    public Counter Findings { get; } = registry.Counter(
        "netcd_scrub_findings_total", "The damaged pages, WAL segments and snapshot files that scrubs have found.");

    public Gauge DamagedLog { get; } = registry.Gauge(
        "netcd_wal_damaged", "1 while the member replaces a damaged WAL segment or snapshot file, otherwise 0.");

    public Gauge Repairing { get; } = registry.Gauge(
        "netcd_database_repairing", "1 while the member waits for a database from its leader, otherwise 0.");

    public Gauge LacksSource { get; } = registry.Gauge(
        "netcd_database_repair_lacks_source",
        "1 while a repair waits for a leader that can send an intact database, otherwise 0.");

    public Gauge MissingBytes { get; } = registry.Gauge(
        "netcd_database_repair_missing_bytes", "The disk space that must be freed before a repair can continue.");

    /// <summary>Registers the metrics whose values other classes own.</summary>
    public void Observe(Func<int> damagedPages, Func<IReadOnlyList<string>> divergent)
    {
        registry.GaugeFrom(
            "netcd_database_damaged_pages", "The database pages that failed verification.", () => damagedPages());
        registry.GaugesFrom(
            "netcd_divergent_member",
            "1 for each member whose keys differed from the majority's in the last comparison. The ID is 0 if there "
            + "was no majority.",
            ["member_id"],
            () => [.. divergent().Select(static id => KeyValuePair.Create(new[] { id }, 1.0))]);
    }

    /// <summary>Registers the metric of differences in users and roles.</summary>
    public void Observe(AccessDisputes disputes) => registry.GaugeFrom(
        "netcd_access_differs",
        "The number of other members that have the same keys as this one, but other users or roles.",
        () => disputes.Rivals.Count);

    /// <summary>Registers the metrics of the comparison of fingerprints.</summary>
    public void Observe(AgreementOutcome outcome, MemberState state)
    {
        registry.GaugeFrom(
            "netcd_divergence_refusing",
            "1 while the member refuses requests for keys because its keys differ, otherwise 0.",
            () => state.Status == MemberStatus.Divergent ? 1 : 0);
        registry.GaugesFrom(
            "netcd_divergence_revision",
            "For each member whose keys differ, the revision at which they last agreed (0 if unknown) and first "
            + "differed.",
            ["member_id", "bound"],
            () =>
            [
                .. outcome.Verdict.Differences.SelectMany(static each => new[]
                {
                    Series(each.Agreed, MemberIds.ToText(each.Member), "agreed"),
                    Series(each.Differed, MemberIds.ToText(each.Member), "differed"),
                }),
            ]);
        registry.GaugesFrom(
            "netcd_peer_agreed_revision",
            "For each member that the last comparison reached, the last revision at which it had the same keys as "
            + "this one (0 if none).",
            ["member_id"],
            () =>
            [
                .. outcome.Compared.Select(
                    id => Series(outcome.Verdict.Agreed.GetValueOrDefault(id), MemberIds.ToText(id))),
            ]);
    }

    private static KeyValuePair<string[], double> Series(long value, params string[] labels) => new(labels, value);
}
