using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports the state of the backups.</summary>
internal static class BackupRisks
{
    private const int MaxNamedTimelines = 10;

    private static readonly TimeSpan BackupInterval = TimeSpan.FromDays(1);

    public static IEnumerable<RiskAnswer> Of(ClusterSample sample) =>
        (sample.IsDown || ClockRisks.HasWrongDate(sample) ? [] : OfAge(sample))
        .Concat(ProofRisks.Of(sample))
        .Concat(OfOtherHistory(sample))
        .Concat(OfKeptTimelines(sample))
        .Concat(OfHiddenV2Keys(sample))
        .Concat(sample.Members.SelectMany(member => OfMember(sample, member)));

    /// <summary>Sums up the backups of all members.</summary>
    public static BackupAnswer StateOf(ClusterSample sample)
    {
        string Names(Func<MemberFigures, bool> match) =>
            Amounts.List([.. sample.Members.Where(m => m.Figures is { } f && match(f)).Select(static m => m.Name)]);

        long? revision = sample.Members.Max(static member => member.Figures?.BackupRevision);
        DateTimeOffset? last = sample.Members.Max(static member => member.Figures?.LastBackup);
        (string state, string text) =
            Names(static f => f.BackupFails) is [_, ..] failing
                ? ("failing", sample.IsDown ? "backup waiting for a quorum" : $"backup failing on {failing}")
            : revision > 0 ? ("running", $"continuous backup on {Names(static f => f.BackupRevision > 0)}")
            : revision == 0 ? ("starting", "continuous backup starting")
            : sample.Members.Any(static m => m.Figures?.Integrity is null) ? ("unknown", "backups unknown")
            : ("none", "no continuous backup");
        string age = last is { } at ? $", last saved {Amounts.Of(sample.At - at)} ago" : "";
        age += sample.Members.Max(static member => member.Figures?.Backup.LastProof) is { } proof
            ? $", last proven {Amounts.Of(sample.At - proof)} ago"
            : "";
        return new BackupAnswer(state, text + age, revision > 0 ? revision : null, last?.ToUnixTimeMilliseconds());
    }

    private static IEnumerable<RiskAnswer> OfAge(ClusterSample sample)
    {
        MemberFigures[] figures = [.. sample.Members.Select(static member => member.Figures).OfType<MemberFigures>()];
        if (figures.Length < sample.Members.Count || figures.Any(static f => f.Backups is null || f.Started is null))
        {
            yield break;
        }

        DateTimeOffset? last = figures.Max(static f => f.LastBackup);
        bool hasNone = figures.All(static f => f.Backups == 0);
        TimeSpan age = sample.At - (last ?? figures.Min(static f => f.Started!.Value));
        if ((hasNone || last is not null) && age > BackupInterval)
        {
            yield return new(
                Severity.Warning,
                last is null
                    ? $"No backup for at least {Amounts.Of(age)}"
                    : $"The last backup is {Amounts.Of(age)} old",
                "Replication does not protect against a wrong command or the loss of the whole cluster. This check "
                + "cannot see backups made with disk snapshots. The following command overwrites backup.db if "
                + "it exists.",
                "etcdctl snapshot save backup.db");
        }
    }

    private static IEnumerable<RiskAnswer> OfHiddenV2Keys(ClusterSample sample)
    {
        if (sample.Members.Any(static member => member.Figures?.Settings.HidesV2Keys == true))
        {
            yield return new(
                sample.Members.Any(static m => m.Figures?.BackupRevision > 0) ? Severity.Info : Severity.Warning,
                "Snapshots leave out the v2 keys and users",
                "Anyone can save a snapshot, because only the v2 API has authentication. Enable it for v3 too and save "
                + "snapshots as root, or use the continuous backup of --backup-to, which includes them.");
        }
    }

    // A member that joins a restored cluster begins empty too, so all members with a working backup must agree.
    private static IEnumerable<RiskAnswer> OfOtherHistory(ClusterSample sample)
    {
        if (sample.Members.Any(static member => member.Figures?.HasOtherHistory == true)
            && !sample.Members.Any(static member => member.Figures is { HasOtherHistory: false, BackupRevision: > 0 }))
        {
            yield return new(
                Severity.Critical,
                "The cluster began empty, but its backup location has earlier data",
                "Its volumes may be lost or not mounted. Mount them, or restore the earlier history with etcdutl "
                + "restore --timeline. If you meant to start over, give this cluster a new --backup-to, or move the "
                + "earlier timelines to another location.",
                "etcdutl backup list LOCATION");
        }
    }

    // One member's proof is enough for a timeline to expire.
    private static IEnumerable<RiskAnswer> OfKeptTimelines(ClusterSample sample)
    {
        MemberFigures[] recorders =
            [.. sample.Members.Where(static m => m.Figures?.BackupRevision > 0).Select(static m => m.Figures!)];
        (string Timeline, double Bytes)[] kept =
        [
            .. recorders.SelectMany(static figures => figures.KeptBackups).DistinctBy(static it => it.Timeline)
                .Where(it => recorders.All(figures => figures.KeptBackups.Any(other => other.Timeline == it.Timeline)))
                .OrderByDescending(static it => it.Bytes),
        ];

        // The timeline of an outvoted member waits for the same decision as the database that it has kept.
        if (kept.Length > 0 && !DivergenceRisks.OfKept(sample).Any())
        {
            IEnumerable<string> named =
                kept.Take(MaxNamedTimelines).Select(static it => $"{it.Timeline} ({Amounts.OfBytes(it.Bytes)})");
            string[] rest = kept.Length > MaxNamedTimelines ? [$"{kept.Length - MaxNamedTimelines} more"] : [];
            yield return new(
                Severity.Warning,
                $"{Amounts.Count(kept.Length, "backup timeline")} with "
                + $"{Amounts.OfBytes(kept.Sum(static it => it.Bytes))} will never expire",
                $"The current backup may lack writes that are in {Amounts.List([.. named, .. rest])}, so they are "
                + "kept, and a restore asks or warns about them. This happens after a split, a rollback or a restore, "
                + "or if history was compacted while no backup ran. If you do not need those writes, remove each "
                + "timeline with `etcdutl backup delete`.",
                "etcdutl backup list LOCATION");
        }
    }

    private static string RemedyFor(string? cause) => cause switch
    {
        "key" => "The backup key is unreadable, or is not set although the location is encrypted. Check "
            + "--backup-key-file.",
        "archived" => "The bucket moves new files to an archive class at once. Exempt them from that lifecycle rule.",
        "deletion" => "The location refuses to delete expired files. Allow that, or make --backup-keep as long as "
            + "the bucket retains files.",
        "credentials" => "Its credentials have expired or are refused. Renew them, and restart the member if they are "
            + "in its environment.",
        "space" => "The location is full. Enlarge it, or shorten --backup-keep.",
        "proof" => "Its last proof has failed, so a restore may fail too. This ends when the next proof succeeds.",
        _ => "Check that it can write to the location of --backup-to.",
    };

    private static IEnumerable<RiskAnswer> OfMember(ClusterSample sample, MemberSample member)
    {
        // A backup needs a leader, so without one its failure says nothing about its location.
        if (member.Figures?.BackupFails == true && !sample.IsDown && !member.IsLeaderless && !member.RefusesKeys)
        {
            yield return new(
                Severity.Critical,
                $"The backup of {member.Name} is failing",
                (member.Figures.Backup.Failure == "deletion" ? "" : "New writes may be missing from the backup. ")
                + "The member keeps retrying and logs the cause. "
                + RemedyFor(member.Figures.Backup.Failure),
                AdviceText.OnHostOf(member, "journalctl -u etcd -g backup"),
                member.Member.Name);
        }

        if (member.Figures?.IsBackupLocationReplaced == true)
        {
            yield return new(
                Severity.Warning,
                $"All earlier backups have vanished from the location of {member.Name}",
                "The member records into a new directory, which may be on another disk than you expect. Check that "
                + "the volume of --backup-to is mounted. If you emptied the location yourself, restart the member to "
                + "end this warning.",
                "etcdutl backup list LOCATION",
                member.Member.Name);
        }

        if (member.Figures?.BackupGaps is > 0 and var gaps)
        {
            yield return new(
                Severity.Info,
                $"The backup of {member.Name} has {Amounts.Count((int)gaps, "gap")}",
                "The backup of another member may cover that time.",
                "etcdutl backup list LOCATION",
                member.Member.Name);
        }

        if (member.Figures?.Settings.OmitsV2Keys == true)
        {
            yield return new(
                Severity.Warning,
                $"The backup of {member.Name} leaves out v2 keys",
                "The member serves the v2 API, but the backups and snapshots of its release hold only v3 data. Upgrade "
                + "it to netcd 0.9 or later.",
                Member: member.Member.Name);
        }
    }
}
