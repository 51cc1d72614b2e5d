using Netcd.Protocol.Sharing;
using static Netcd.Diagnosis.Sources.MetricsPage;

namespace Netcd.Diagnosis.Sources;

/// <summary>What a member's metrics say about the credentials that others present to it. They name nobody.</summary>
/// <param name="RejectsCertificate">Whether it keeps rejecting the certificate of a client.</param>
/// <param name="RefusesLogins">Whether the logins of a user keep failing.</param>
/// <param name="Uses">When each CA was last used, at the ports that trust several.</param>
internal sealed record ClientCertificateReport(bool RejectsCertificate, bool RefusesLogins, IReadOnlyList<CaUse> Uses)
{
    private const string LockedOutName = "netcd_client_locked_out";
    private const string LoginsName = "netcd_logins_failing";
    private const string UseName = "netcd_ca_last_use_timestamp_seconds";

    /// <summary>The metrics that are read.</summary>
    public static string[] Names => [LockedOutName, LoginsName, UseName];

    public static ClientCertificateReport Of(MetricsPage page) => new(
        page.Sum(LockedOutName) > 0,
        page.Sum(LoginsName) > 0,
        [
            .. page.Values(UseName).Select(static series => new CaUse
            {
                Port = LabelOf(series.Labels, "port"),
                Ca = LabelOf(series.Labels, "ca"),
                UnixSeconds = (long)series.Value,
            }),
        ]);
}
