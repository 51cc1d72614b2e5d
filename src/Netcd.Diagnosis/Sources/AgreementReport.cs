namespace Netcd.Diagnosis.Sources;

/// <summary>What a member's metrics say about the comparison of its fingerprint with those of the others.</summary>
/// <param name="IsRefusing">Whether it refuses requests for keys.</param>
/// <param name="Peers">The members that it has just compared, each with the last revision at which they agreed.</param>
/// <param name="Bounds">For each member that differs, the revisions at which it last agreed and first differed.</param>
internal sealed record AgreementReport(
    bool IsRefusing,
    IReadOnlyList<(string Id, long Agreed)> Peers,
    IReadOnlyList<(string Id, bool IsAgreed, long Revision)> Bounds)
{
    private const string RefusingName = "netcd_divergence_refusing";
    private const string BoundName = "netcd_divergence_revision";
    private const string PeerName = "netcd_peer_agreed_revision";

    /// <summary>The metrics that are read.</summary>
    public static string[] Names => [RefusingName, BoundName, PeerName];

    /// <summary>Reads a metrics page. Returns null for etcd and for netcd before 0.7.</summary>
    public static AgreementReport? Of(MetricsPage page) => page.Sum(RefusingName) is not { } refusing ? null : new(
        refusing > 0,
        [.. page.Values(PeerName).Select(static s => (MetricsPage.LabelOf(s.Labels, "member_id"), (long)s.Value))],
        [
            .. page.Values(BoundName).Select(static s => (MetricsPage.LabelOf(s.Labels, "member_id"),
                MetricsPage.LabelOf(s.Labels, "bound") == "agreed", (long)s.Value)),
        ]);
}
