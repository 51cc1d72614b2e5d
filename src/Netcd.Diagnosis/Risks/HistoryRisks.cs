using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports history that is never compacted, or that is compacted earlier than planned.</summary>
internal static class HistoryRisks
{
    private const long LongHistory = 1_000_000;

    private const string AddRetention =
        "Kubernetes compacts automatically unless its --etcd-compaction-interval is 0. Otherwise, start the members "
        + "with --auto-compaction-retention=1h.";

    /// <summary>Returns at most one finding.</summary>
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample)
    {
        MemberFigures[] members = [.. sample.Members.Select(static member => member.Figures).OfType<MemberFigures>()];
        if (members.Min(static member => member.At - member.LastEarlyCompaction) is { TotalDays: < 1 })
        {
            long count = members.Sum(static member => member.EarlyCompactions);
            yield return new(
                Severity.Warning,
                "The history was compacted early to stay below the quota",
                $"This has happened {Amounts.Count(count, "time")} since the members started, so watchers have less "
                + "time to resume. Find the keys with the most history and write them less often, shorten the "
                + "retention, or raise --quota-backend-bytes and any explicit --auto-compaction-size on every member.",
                "etcdctl du")
            {
                View = SpaceRisks.View,
            };
        }
        else if (members.Max(static member => member.Compacted) <= 0 && sample.Revision > LongHistory)
        {
            long revision = sample.Revision - (LongHistory / 10);
            yield return new(
                Severity.Warning,
                "The history was never compacted",
                $"All {Amounts.Count(sample.Revision, "revision")} are kept, so the database will grow to its quota. "
                + $"{AddRetention} {SpaceRisks.CompactionDeletes(revision)}",
                $"etcdctl compact --physical {revision}");
        }
        else if (members.Any(static member => member.NeedsRetention))
        {
            yield return new(
                Severity.Warning,
                members.Any(static member => member.Compacted > 0)
                    ? "The history is not compacted regularly"
                    : "The history was never compacted",
                $"It fills more than half of the quota, at which the cluster rejects writes. {AddRetention}");
        }
    }
}
