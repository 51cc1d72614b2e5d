using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports damaged data, repairs, running scrubs and members whose keys differ.</summary>
internal static class IntegrityRisks
{
    private const string MayBeLastCopy =
        "That data may have writes that the cluster lacks. To free the space, move it to other storage.";

    /// <summary>Returns the findings for all members.</summary>
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample) => sample.Members
        .SelectMany(member => member.Integrity is { } report ? OfMember(sample, member, report) : [])
        .Concat(DivergenceRisks.Of(sample))
        .Concat(DivergenceRisks.OfAccess(sample))
        .Concat(DivergenceRisks.OfKept(sample));

    /// <summary>Returns whether a member's data is damaged, or may differ from the others'.</summary>
    public static bool IsSuspect(ClusterSample sample, MemberSample member) =>
        member.Integrity is { IsRepairing: true } or { DamagedPages: > 0 } or { IsLogDamaged: true }
        || sample.Alarms.Any(static alarm => alarm.Alarm == AlarmType.Corrupt)
        || sample.Members.Any(other => other.Integrity?.Divergent.Any(id => id == member.Id || id == "0") == true);

    /// <summary>Returns the finding for a learner whose keys differ. The cluster does not need its vote.</summary>
    public static RiskAnswer OfLearner(ClusterSample sample, MemberSample learner) => new(
        Severity.Critical,
        $"The learner {learner.Name} has different keys than the voters",
        "It must not become a voter. Take it out of the cluster, and move its data aside, because no other member "
        + "has it. You can then add a new learner.",
        $"etcdctl member remove {learner.Id}"
        + (sample.Alarms is [var only] && only.Member?.Id == learner.Id ? " && etcdctl alarm disarm" : ""),
        learner.Member.Name);

    private static IEnumerable<RiskAnswer> OfMember(ClusterSample sample, MemberSample member, IntegrityReport report)
    {
        (string name, string? link) = (member.Name, member.Member.Name);
        if (report.IsRepairing)
        {
            bool isDivergent = DivergenceRisks.IsNamed(sample, member);
            yield return new(
                Severity.Critical,
                isDivergent
                    ? $"{name} has different keys than the majority, and is repairing itself"
                    : $"{name} is repairing its damaged database",
                "It still votes, but serves no clients until the leader has sent a new copy. "
                + (ObstacleOf(report) ?? (isDivergent ? "It will keep its own database." : "Check its disk.")),
                Member: link);
        }
        else if (report.DamagedPages > 0)
        {
            yield return new(
                Severity.Critical,
                $"The database of {name} is damaged",
                $"{Amounts.Count(report.DamagedPages, "page")} failed verification, and requests that need them fail. "
                + (sample.Voters.Count > 1
                    ? ObstacleOf(report) ?? "The member repairs itself as soon as an intact member leads."
                    : "The member's log names the affected keys and the command that restores a backup."),
                Member: link);
        }
        else if (report.IsLogDamaged)
        {
            yield return new(
                Severity.Critical,
                $"A WAL or snapshot file of {name} is damaged",
                "The member replaces the file once the cluster has a quorum. Do not restart it before then.",
                Member: link);
        }
        else if (report.WasDamaged)
        {
            yield return new(
                Severity.Warning,
                $"{name} has repaired damaged data",
                "Its disk may be failing, so check it."
                + (Kept(report, "damaged") is { } files ? $" The member has kept {files}. {MayBeLastCopy}" : ""),
                Member: link);
        }

        if (Kept(report, "unverified") is { } unverified)
        {
            yield return new(
                Severity.Warning,
                $"{name} keeps the data of a former member",
                $"It is in {unverified}, and etcdutl recover can read it. {MayBeLastCopy}",
                Member: link);
        }

        if (Kept(report, "redundant") is { } redundant)
        {
            yield return new(
                Severity.Info,
                $"{name} keeps data that it no longer needs",
                $"The member has verified that it has every write of {redundant}. You can delete that data.",
                Member: link);
        }

        if (report.Progress < 1)
        {
            string last = report.LastScrub is { } at ? $" The last scrub ended {Amounts.Of(sample.At - at)} ago." : "";
            yield return new(
                Severity.Info,
                $"{name} is scrubbing its data",
                $"It has verified {(int)(report.Progress * 100)}% of its database.{last}",
                Member: link);
        }
    }

    private static string? Kept(IntegrityReport report, string state) =>
        report.Kept.Where(item => item.State == state).ToArray() is [_, ..] items
            ? Amounts.List([.. items.Select(static item => $"{item.Path} ({Amounts.OfBytes(item.Bytes)})")])
            : null;

    private static string? ObstacleOf(IntegrityReport report) => report switch
    {
        { MissingBytes: > 0 } =>
            $"The repair is waiting for disk space. Free {(report.MissingBytes >> 20) + 1} MiB in its data directory.",
        { LacksSource: true } =>
            "The repair is waiting for a leader with an intact database. Start the missing members. If no member is "
            + "intact, stop this one and put its intact database file back, or restore a backup.",
        _ => null,
    };
}
