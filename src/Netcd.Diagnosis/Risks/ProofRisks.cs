using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports backups that are not known to be restorable, or that were switched off.</summary>
internal static class ProofRisks
{
    private const int MaxNamedTimelines = 10;

    public static IEnumerable<RiskAnswer> Of(ClusterSample sample) => OfRemoved(sample).Concat(
        from member in sample.Members
        where member.Figures is not null
        from risk in OfMember(sample, member.Name, member.Figures!)
        select risk with { Member = member.Member.Name });

    private static IEnumerable<RiskAnswer> OfRemoved(ClusterSample sample)
    {
        string[] names = [.. sample.Members.Where(static m => m.Figures?.Backup.IsRemoved == true).Select(m => m.Name)];
        bool mayHaveOther = sample.Members.Any(member => member.Figures is not { BackupRevision: null } figures
            || sample.At - figures.LastBackup < TimeSpan.FromDays(1));
        if (names.Length > 0 && !mayHaveOther)
        {
            yield return new(
                Severity.Critical,
                "The continuous backup was switched off",
                $"Nothing is backed up, although {Amounts.List(names)} had a backup before. Set --backup-to again. If "
                + "you have removed it on purpose, delete member/had-backup in the data directory. Then restart each "
                + "of those members.");
        }
    }

    private static IEnumerable<RiskAnswer> OfMember(ClusterSample sample, string name, MemberFigures figures)
    {
        BackupReport report = figures.Backup;
        if (report.Loss is var (timeline, cause, first, last))
        {
            yield return new(
                Severity.Warning,
                $"The backup of {name} could not be restored ({cause})",
                $"The revisions {first} to {last} may be lost in timeline {timeline}. The member has begun a new "
                + "timeline with a full copy. Find out what changes the files in the location.",
                "etcdutl backup verify LOCATION");
        }

        if (report.OfOtherKey is { Count: > 0 } earlier)
        {
            string[] rest = earlier.Count > MaxNamedTimelines ? [$"{earlier.Count - MaxNamedTimelines} more"] : [];
            yield return new(
                Severity.Warning,
                $"The backup key of {name} has changed",
                $"These timelines need the other key: {Amounts.List([.. earlier.Take(MaxNamedTimelines), .. rest])}. "
                + "Keep it until they are gone. Give every member the new key, and store a copy of it elsewhere.");
        }

        TimeSpan? age = sample.At - (report.LastProof ?? figures.Started);
        if (report.MissingBytes > 0)
        {
            yield return new(
                Severity.Warning,
                $"{name} has no room to prove its backup",
                $"It has only read the files. A restore needs {Amounts.OfBytes(report.MissingBytes)} more on its data "
                + "volume. Enlarge that volume, or verify the backup on another machine.",
                "etcdutl backup verify LOCATION");
        }
        else if (report.ProofInterval > TimeSpan.Zero && age > (2 * report.ProofInterval) + TimeSpan.FromHours(1)
            && !figures.BackupFails && !ClockRisks.HasWrongDate(sample))
        {
            yield return new(
                Severity.Warning,
                $"The backup of {name} was not proven for {Amounts.Of(age.Value)}",
                "No member has restored it in that time, so it may be unusable. Check the member's log.",
                "etcdutl backup verify LOCATION");
        }
    }
}
