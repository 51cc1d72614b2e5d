using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.WebConsole.Cluster;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports what the members have found by comparing their keys.</summary>
internal static class DivergenceRisks
{
    private const string NoMajority = "0";

    /// <summary>Returns a finding for each member that a majority has named, or else one for a dispute.</summary>
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample)
    {
        string[] ids = [.. sample.Members.SelectMany(static member => member.Integrity?.Divergent ?? [])];
        MemberSample[] named = [.. sample.Members.Where(member => ids.Contains(member.Id))];

        // A member that cannot reach the majority sees only a dispute, which the others have settled.
        return named.Length == 0 && ids.Contains(NoMajority) ? [OfDispute(sample)]
            : named.Select(member => OfMember(sample, member));
    }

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
        long agreed = Of(sample).Any() ? Bounds(sample, id: null).Agreed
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

    private static IEnumerable<AgreementReport> Reports(ClusterSample sample) =>
        sample.Members.Select(static member => member.Integrity?.Agreement).OfType<AgreementReport>();

    private static RiskAnswer OfDispute(ClusterSample sample) => new(
        Severity.Critical,
        "The members have different keys",
        $"No majority agrees, so it is not known which members are right. {Period(sample, id: null)}"
        + $"{Refusers(sample.Members)}Start any member that is down, because it may decide. Otherwise, save the data "
        + "of each member, and restore all members from the one snapshot that you want to keep.",
        string.Join(" && ", sample.Members.Where(static m => m.Answers).Select(Save)) is [_, ..] all ? all : null);

    private static string Save(MemberSample member) =>
        $"etcdctl --endpoints={AdviceText.Argument(member.Member.ClientURLs.FirstOrDefault(), "URL")} snapshot save "
        + $"divergent-{member.Id}.db";

    private static string Refusers(IEnumerable<MemberSample> members) =>
        members.Where(static m => m.Integrity?.Agreement?.IsRefusing == true).Select(static m => m.Name).ToArray()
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
