using static Netcd.Diagnosis.Sources.MetricsPage;

namespace Netcd.Diagnosis.Sources;

/// <summary>What a member's metrics say about the certificates that others present to it.</summary>
/// <param name="LockedOut">The clients whose certificate it keeps rejecting.</param>
/// <param name="Uses">Who has used which CA, at the ports that trust several.</param>
internal sealed record ClientCertificateReport(
    IReadOnlyList<(string Subject, string Address, string Error)> LockedOut,
    IReadOnlyList<(string Port, string Ca, string Subject, DateTimeOffset At)> Uses)
{
    private const string LockedOutName = "netcd_client_locked_out";
    private const string UseName = "netcd_ca_last_use_timestamp_seconds";

    /// <summary>The metrics that are read.</summary>
    public static string[] Names => [LockedOutName, UseName];

    public static ClientCertificateReport Of(MetricsPage page) => new(
        [
            .. page.Values(LockedOutName).Select(static s =>
                (LabelOf(s.Labels, "subject"), LabelOf(s.Labels, "address"), LabelOf(s.Labels, "error"))),
        ],
        [
            .. page.Values(UseName).Select(static s => (LabelOf(s.Labels, "port"), LabelOf(s.Labels, "ca"),
                LabelOf(s.Labels, "subject"), DateTimeOffset.FromUnixTimeSeconds((long)s.Value))),
        ]);
}
