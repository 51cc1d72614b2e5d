using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports what the members have found by comparing their keys.</summary>
internal static class DivergenceRisks
{
    private const string NoMajority = "0";

    /// <summary>Returns a finding for each member that a majority has named, or else one for a dispute.</summary>
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample)
    {
        MemberSample[] named = [.. sample.Members.Where(member => IsNamed(sample, member))];

        // A member that cannot reach the majority sees only a dispute, which the others have settled.
        return named.Length == 0 && Names(sample).Contains(NoMajority) ? [OfDispute(sample)]
            : named.Where(static member => !member.IsRepairing).Select(member => OfMember(sample, member));
    }

    /// <summary>Returns a finding if members differ only in users or roles, and no majority has decided.</summary>
    public static IEnumerable<RiskAnswer> OfAccess(ClusterSample sample) =>
        sample.Members.Where(static m => m.Integrity?.Agreement is { AccessDiffers: true }).ToArray()
            is [_, ..] members && !Names(sample).Any()
        ?
        [
            new(
                Severity.Critical,
                "The members have different users or roles",
                "All members keep serving, but one may allow a request that another denies. In the log of "
                + $"{Amounts.List([.. members.Select(static member => member.Name)])}, the line \"another member has "
                + "different users or roles\" names them. Delete each of them, and add it again with its grants.",
                null),
        ]
        : [];

    /// <summary>Returns whether a member reports that a majority has other keys than this one.</summary>
    public static bool IsNamed(ClusterSample sample, MemberSample member) => Names(sample).Contains(member.Id);

    /// <summary>Returns one finding for each member that has kept databases because its keys differed.</summary>
    public static IEnumerable<RiskAnswer> OfKept(ClusterSample sample) =>
        from member in sample.Members
        let kept = member.Integrity?.Kept.Where(static item => item.State == "divergent").ToArray() ?? []
        where kept.Length > 0
        select OfKept(member, [.. kept.Select(static item => (item.Path, item.Bytes))]);

    /// <summary>Says at which revision the members last agreed, and which were not compared.</summary>
    /// <returns>Null if there is nothing to compare, or if no member compares fingerprints.</returns>
    public static string? Summary(ClusterSample sample)
    {
        if (sample.Members.Count < 2 || !Reports(sample).Any())
        {
            return null;
        }

        (string Id, long Agreed)[] peers =
            [.. Reports(sample).SelectMany(static r => r.Peers).Where(p => sample.Members.Any(m => m.Id == p.Id))];
        string[] skipped =
        [
            .. sample.Members
                .Where(m => m.Integrity?.Agreement is not { Peers.Count: > 0 } && peers.All(peer => peer.Id != m.Id))
                .Select(static member => member.Name),
        ];
        long agreed = Names(sample).Any() ? Bounds(sample, id: null).Agreed
            : peers.Select(static peer => peer.Agreed).DefaultIfEmpty().Min();
        return string.Join(' ', ((string?[])
        [
            agreed > 0 ? $"The members last agreed on their keys at revision {agreed}." : null,
            skipped.Length > 0 ? $"The keys of {Amounts.List(skipped)} could not be compared." : null,
        ]).OfType<string>()) is [_, ..] summary ? summary : null;
    }

    /// <summary>Returns the finding for a member whose keys differ from those of the majority.</summary>
    public static RiskAnswer OfMember(ClusterSample sample, MemberSample member)
    {
        string facts = Period(sample, member.Id) + Refusers([member])
            + "It may have the only copy of some writes, so save its data first. ";
        if (member.Member.IsLearner)
        {
            RiskAnswer learner = IntegrityRisks.OfLearner(sample, member);
            return learner with { Reason = $"{facts}Run `{Save(member)}`. {learner.Reason}" };
        }

        return new(
            Severity.Critical,
            $"{member.Name} has different keys than the majority",
            $"{facts}Then stop it, and run `etcdctl member replace {member.Id}`. If it is the majority that lost "
            + "writes, as after a rollback, restore all members from that snapshot instead.",
            Save(member),
            member.Member.Name);
    }

    private static RiskAnswer OfKept(MemberSample member, (string Path, long Bytes)[] kept)
    {
        (string? path, string? export) = member.Integrity!.Exports.LastOrDefault();
        string file = AdviceText.Argument(path ?? kept[^1].Path, "FILE");
        string files = Amounts.List([.. kept.Select(static it => $"{it.Path} ({Amounts.OfBytes(it.Bytes)})")]);

        // The cluster has moved on, so a whole import of the database would undo every deletion since the verdict.
        string advice = export is null
            ? "compares it with the cluster as it is now, so it also lists the keys that were changed or deleted on "
                + "purpose since. Bring back only keys that you miss, each with `etcdctl import --only=KEY kept.jsonl`."
            : "shows the keys that only this member had when the difference was found. To bring back the missing "
                + "ones, repeat the import without --dry-run and --overwrite.";
        return new(
            Severity.Critical,
            $"{member.Name} keeps a database that had different keys",
            $"It is {files}, and may have the only copy of some writes. On that member's machine, the following "
            + $"command {advice} A key whose lease the cluster lacks also needs --include-expired, which makes it "
            + "permanent. If it is the majority that lost writes, as after a rollback, restore all members with "
            + $"`etcdutl snapshot restore {file} --skip-hash-check`. This finding stays until you move the files to "
            + "other storage.",
            export is null
                ? $"etcdctl export --from {file} > kept.jsonl && etcdctl import --dry-run --overwrite kept.jsonl"
                : $"etcdctl import --dry-run --overwrite {AdviceText.Argument(export, "FILE")}",
            member.Member.Name);
    }

    private static IEnumerable<string> Names(ClusterSample sample) =>
        sample.Members.SelectMany(static member => member.Integrity?.Divergent ?? []);

    private static IEnumerable<AgreementReport> Reports(ClusterSample sample) =>
        sample.Members.Select(static member => member.Integrity?.Agreement).OfType<AgreementReport>();

    private static RiskAnswer OfDispute(ClusterSample sample)
    {
        const string Title = "The members have different keys";
        string facts = Period(sample, id: null) + Refusers(sample.Members);
        string[] uncompared =
        [
            .. sample.Voters.Where(static member => member.Answers && member.Integrity?.Agreement is null)
                .Select(static member => member.Name),
        ];
        return uncompared.Length > 0
            ? new(
                Severity.Critical,
                Title,
                $"It is not known yet which are right, because the keys of {Amounts.List(uncompared)} were not "
                + $"compared. {facts}Compare the hashes. Save a snapshot of the member whose hash differs from the "
                + "majority's, and replace that member before you migrate or upgrade another.",
                "etcdctl endpoint hashkv --cluster")
            : new(
                Severity.Critical,
                Title,
                $"No majority agrees, so it is not known which members are right. {facts}Start any member that is "
                + "down, because it may decide. Otherwise, save the data of each member, and restore all members from "
                + "the one snapshot that you want to keep.",
                string.Join(" && ", sample.Members.Where(static m => m.Answers).Select(Save)) is [_, ..] all
                    ? all
                    : null);
    }

    private static string Save(MemberSample member) =>
        $"etcdctl --endpoints={AdviceText.Argument(member.Member.ClientURLs.FirstOrDefault(), "URL")} snapshot save "
        + $"divergent-{member.Id}.db --consistency=s";

    private static string Refusers(IEnumerable<MemberSample> members) =>
        members.Where(static m => m.RefusesKeys).Select(static m => m.Name).ToArray()
            is [_, ..] names
            ? $"Requests for keys are refused by {Amounts.List(names)}. "
            : "";

    private static string Period(ClusterSample sample, string? id) => Bounds(sample, id) switch
    {
        (_, 0) => "",
        (0, var differed) => $"The difference began at or before revision {differed}. ",
        var (agreed, differed) => $"The keys last agreed at revision {agreed}, and differed at revision {differed}. ",
    };

    /// <summary>A member that has restarted knows less than the others, so the narrowest bounds count.</summary>
    private static (long Agreed, long Differed) Bounds(ClusterSample sample, string? id)
    {
        ILookup<bool, long> revisions = Reports(sample).SelectMany(static report => report.Bounds)
            .Where(bound => id is null || bound.Id == id)
            .ToLookup(static bound => bound.IsAgreed, static bound => bound.Revision);
        long differed = revisions[false].DefaultIfEmpty().Min();
        return (revisions[true].Where(agreed => agreed <= differed).DefaultIfEmpty().Max(), differed);
    }
}
