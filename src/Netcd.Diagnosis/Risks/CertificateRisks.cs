using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;
using Netcd.Rpc.Certificates;

namespace Netcd.Diagnosis.Risks;

/// <summary>Finds the certificates that have expired or will expire soon.</summary>
internal static class CertificateRisks
{
    private const string Remedy =
        "Clients and members reject an expired certificate. Replace the file; no restart is needed. If etcd init "
        + "made it, delete the member's server.* and peer.* in that directory, and run `etcd init --dir DIR` again.";

    /// <summary>Returns a finding for each member that could not be checked because of its certificate.</summary>
    public static IEnumerable<RiskAnswer> OfUnreachable(ClusterSample sample) => sample.Members
        .Where(static m => !m.Answers && m.Problem.Contains("certificate has expired", StringComparison.Ordinal))
        .Select(static member => Of($"A certificate of {member.Name}", TimeSpan.Zero, Remedy, member.Name)!);

    /// <summary>Returns a finding for each such file of a member.</summary>
    public static IEnumerable<RiskAnswer> OfMember(string name, MemberFigures? figures, DateTimeOffset now)
    {
        List<RiskAnswer?> risks = [];
        foreach ((string flag, DateTimeOffset expiry) in figures?.CertificateFiles ?? [])
        {
            string port = flag.StartsWith("peer-", StringComparison.Ordinal) ? "peer" : "client";
            bool renewsItself = flag.EndsWith("auto-tls", StringComparison.Ordinal) && expiry > now;
            string remedy = renewsItself
                ? "The member renews it on its last day. Clients that trust a copy of it then need the new file."
                : Remedy;
            RiskAnswer? risk = Of(
                $"The --{flag} certificate of {name}", expiry - now, $"The {port} port uses it. {remedy}", name);
            risks.Add(renewsItself && risk is not null ? risk with { Severity = Severity.Warning } : risk);
        }

        // etcd and proxies do not report their files, but they present a certificate.
        if (figures?.CertificateEnds is { } end && figures.CertificateFiles.All(file => file.Expiry > end))
        {
            risks.Add(Of($"A certificate of {name}", end - now, Remedy, name));
        }

        return risks.OfType<RiskAnswer>();
    }

    /// <summary>Returns a finding for each such file that a client connects with.</summary>
    /// <exception cref="InvalidDataException">A file cannot be read or has no certificate.</exception>
    public static IEnumerable<RiskAnswer> OfClient(EtcdTlsOptions? tls, DateTimeOffset now)
    {
        const string remedy = "You cannot connect with it once it has expired. Replace the file.";
        List<RiskAnswer?> risks = [];
        X509Certificate2[] chain = [];
        if (tls?.CertFile is { Length: > 0 } own)
        {
            chain = [.. PemFile.Read(own).Certificates()];
            risks.Add(Of($"Your client certificate {own}", chain[0].NotAfter.ToUniversalTime() - now, remedy, null));
        }

        if (tls is { CaFile: { Length: > 0 } bundle, InsecureSkipVerify: false })
        {
            DateTimeOffset end = Issuers.EndOfTrust(chain, PemFile.Read(bundle).Certificates());
            risks.Add(Of($"Your CA certificate {bundle}", end - now, remedy, null));
        }

        return risks.OfType<RiskAnswer>();
    }

    private static RiskAnswer? Of(string subject, TimeSpan left, string reason, string? member) =>
        left >= TimeSpan.FromDays(30) ? null : new(
            left < TimeSpan.FromDays(7) ? Severity.Critical : Severity.Warning,
            left <= TimeSpan.Zero ? $"{subject} has expired" : $"{subject} expires in {Amounts.Of(left)}",
            reason,
            null,
            member);
}
