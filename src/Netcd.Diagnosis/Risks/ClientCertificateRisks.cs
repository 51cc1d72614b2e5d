using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Sharing;

namespace Netcd.Diagnosis.Risks;

/// <summary>Names the clients that are locked out, and those that the removal of a CA would lock out.</summary>
internal static class ClientCertificateRisks
{
    private const int MaxNamed = 10;
    private const string AskRoot = "Run etcdctl doctor as root to see the names, or read the member's log.";

    /// <param name="sample">The metrics, which say only whether there are such clients.</param>
    /// <param name="report">The reports that root gets, or null.</param>
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample, ClusterReport? report)
    {
        MemberReport[] reports = [.. report?.Members ?? []];
        return LockedOut(reports).Concat(FailingLogins(reports)).Concat(Unnamed(sample, reports))
            .Concat(UsersOfCas(sample, reports));
    }

    private static IEnumerable<RiskAnswer> LockedOut(MemberReport[] reports) =>
        from member in reports
        from client in member.RejectedCertificates
        group (member.Name, client.Error) by (client.Name, client.Address) into same
        select new RiskAnswer(
            Severity.Critical,
            $"The certificate of the client {same.Key.Name} at {same.Key.Address} is rejected",
            $"It keeps trying to connect to {Amounts.List([.. same.Select(static it => it.Name)])} "
            + $"({same.First().Error}). Give that client a current certificate, and restart it unless it reloads its "
            + "files.");

    private static IEnumerable<RiskAnswer> FailingLogins(MemberReport[] reports) =>
        from member in reports
        from client in member.FailingLogins
        group (member.Name, client.Error) by (client.Name, client.Address) into same
        select new RiskAnswer(
            Severity.Critical,
            $"The logins of the user {same.Key.Name} at {same.Key.Address} keep failing",
            $"It keeps trying at {Amounts.List([.. same.Select(static it => it.Name)])} ({same.First().Error}). Give "
            + "that client the current user and password. This finding lasts for 150 seconds after the last failure."
            + (same.Key is ("root", "127.0.0.1") ? " The image's health check logs in with ETCD_ROOT_PASSWORD." : ""));

    private static IEnumerable<RiskAnswer> Unnamed(ClusterSample sample, MemberReport[] reports)
    {
        foreach (MemberSample member in sample.Members)
        {
            MemberReport? own = Array.Find(reports, report => report.Id == member.Member.ID);
            ClientCertificateReport? metrics = member.Figures?.ClientCertificates;
            if (metrics is { RejectsCertificate: true } && own?.RejectedCertificates is null or [])
            {
                yield return new(
                    Severity.Critical, $"A client's certificate is rejected by {member.Name}", AskRoot, null,
                    member.Name);
            }

            if (metrics is { RefusesLogins: true } && own?.FailingLogins is null or [])
            {
                yield return new(
                    Severity.Critical, $"A user's logins keep failing at {member.Name}", AskRoot, null, member.Name);
            }
        }
    }

    private static IEnumerable<RiskAnswer> UsersOfCas(ClusterSample sample, MemberReport[] reports) =>
        from member in sample.Members
        from use in Array.Find(reports, report => report.Id == member.Member.ID)?.CaUses is [_, ..] named
            ? named
            : member.Figures?.ClientCertificates?.Uses ?? []
        group use by use.Port into port
        let cas = port.GroupBy(static use => use.Ca).Select(ca => $"{ca.Key} {Users([.. ca], sample.At)}.")
        select new RiskAnswer(
            Severity.Info,
            $"The {port.Key} ports trust several CAs",
            $"{string.Join(' ', cas)} Remove a CA only when nothing uses it. A member knows only the connections since "
            + "its start." + (port.Any(static use => use.Subject.Length == 0) ? " Only root sees all names." : ""));

    private static string Users(CaUse[] uses, DateTimeOffset now)
    {
        string[] all =
        [
            .. uses.Where(static use => use.Subject.Length > 0).OrderBy(AgeOf).DistinctBy(static use => use.Subject)
                .Select(use => use.Subject + (AgeOf(use).TotalSeconds < 5 ? "" : $" ({Amounts.Of(AgeOf(use))} ago)")),
        ];
        return all.Length == 0
            ? "was last used " + (uses.Min(AgeOf) is { TotalSeconds: >= 5 } age ? $"{Amounts.Of(age)} ago" : "just now")
            : "is used by "
              + Amounts.List(all.Length > MaxNamed ? [.. all[..MaxNamed], $"{all.Length - MaxNamed} more"] : all);

        TimeSpan AgeOf(CaUse use) => now - DateTimeOffset.FromUnixTimeSeconds(use.UnixSeconds);
    }
}
