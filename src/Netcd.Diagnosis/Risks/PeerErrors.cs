using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;

namespace Netcd.Diagnosis.Risks;

/// <summary>Passes on the errors that the members have got from their peer connections.</summary>
internal static class PeerErrors
{
    private static readonly string[] HangUps = ["EOF", "reset", "Broken pipe"];

    /// <summary>Returns a sentence for each error of a connection to one of some members.</summary>
    public static string About(ClusterSample sample, params IEnumerable<MemberSample> targets) =>
        Describe(All(sample).Where(link => targets.Any(target => target.Id == link.To.Id)));

    /// <summary>Returns whether a member runs, but TLS handshakes with it fail.</summary>
    public static bool Explains(ClusterSample sample, MemberSample member) =>
        Refused(sample).Any(link => link.To.Id == member.Id);

    /// <summary>Returns at most one finding, for all refused handshakes that have no more specific one.</summary>
    public static IEnumerable<RiskAnswer> OfTls(ClusterSample sample)
    {
        Link[] links =
        [
            .. Refused(sample)
                .Where(link => !AddressFaults.Explains(sample, link.To) && !ClockRisks.RejectsCertificates(link.To)),
        ];
        string[] names = [.. links.Select(static link => link.To.Name).Distinct().Order(StringComparer.Ordinal)];
        IEnumerable<string> refusals =
            from member in links.SelectMany(static link => (MemberSample[])[link.From, link.To]).DistinctBy(m => m.Id)
            where RefusalOf(member) is not null
            select $" {member.Name} refuses connections: {RefusalOf(member)}.";
        return links.Length == 0 ? [] :
        [
            new(
                Severity.Critical,
                $"TLS connections to {Amounts.List(names)} fail",
                "The members are running, but cannot open new connections to each other."
                + $"{string.Concat(refusals)}{Describe(links)} Correct the peer certificates before you restart a "
                + "member. New files take effect without a restart, and `etcd check` tests them."),
        ];
    }

    /// <summary>
    /// A member whose certificate is refused may see only a closed connection. A refusal alone proves nothing, because
    /// anybody can connect to a peer port.
    /// </summary>
    private static IEnumerable<Link> Refused(ClusterSample sample) => All(sample).Where(static link =>
        PeerErrorReport.IsOfTls(link.Error)
        || (HangUps.Any(word => link.Error.Contains(word, StringComparison.Ordinal))
            && RefusalOf(link.To.Figures is null ? link.From : link.To) is not null));

    private static string? RefusalOf(MemberSample member) => member.Figures?.PeerErrors.Refusal;

    private static IEnumerable<Link> All(ClusterSample sample) =>
        from member in sample.Members
        from failure in member.Figures?.PeerErrors.Errors ?? []
        join peer in sample.Members on failure.Peer equals peer.Id
        select new Link(member, peer, failure.Error.TrimEnd('.'));

    private static string Describe(IEnumerable<Link> links) => string.Concat(
        links.GroupBy(static link => (link.To.Name, link.Error), static link => link.From.Name).Select(static same =>
            $" {Amounts.List([.. same])} cannot connect to {same.Key.Name}: {same.Key.Error}."));

    private sealed record Link(MemberSample From, MemberSample To, string Error);
}
