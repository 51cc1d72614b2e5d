using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Names the clients that are locked out, and those that the removal of a CA would lock out.</summary>
internal static class ClientCertificateRisks
{
    private const int MaxNamed = 10;

    public static IEnumerable<RiskAnswer> Of(ClusterSample sample) => LockedOut(sample).Concat(UsersOfCas(sample));

    private static IEnumerable<RiskAnswer> LockedOut(ClusterSample sample) =>
        from member in sample.Members
        from client in member.Figures?.ClientCertificates?.LockedOut ?? []
        group (member.Name, client.Error) by (client.Subject, client.Address) into same
        select new RiskAnswer(
            Severity.Critical,
            $"The certificate of the client {same.Key.Subject} at {same.Key.Address} is rejected",
            $"It keeps trying to connect to {Amounts.List([.. same.Select(static it => it.Name)])} "
            + $"({same.First().Error}). Give that client a current certificate, and restart it unless it reloads its "
            + "files.");

    private static IEnumerable<RiskAnswer> UsersOfCas(ClusterSample sample) =>
        from use in sample.Members.SelectMany(static member => member.Figures?.ClientCertificates?.Uses ?? [])
        group use by use.Port into port
        let cas = port.GroupBy(static use => use.Ca, static use => (use.Subject, use.At))
            .Select(ca => $"{ca.Key} is used by {Users(ca, sample.At)}.")
        select new RiskAnswer(
            Severity.Info,
            $"The {port.Key} ports trust several CAs",
            $"{string.Join(' ', cas)} Remove a CA only when nothing uses it. A member knows only the connections since "
            + "its start.");

    private static string Users(IEnumerable<(string Subject, DateTimeOffset At)> uses, DateTimeOffset now)
    {
        string[] all =
        [
            .. uses.OrderByDescending(static use => use.At).DistinctBy(static use => use.Subject).Select(use =>
                use.Subject + (now - use.At < TimeSpan.FromSeconds(5) ? "" : $" ({Amounts.Of(now - use.At)} ago)")),
        ];
        return Amounts.List(all.Length > MaxNamed ? [.. all[..MaxNamed], $"{all.Length - MaxNamed} more"] : all);
    }
}
