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
    private const string AccessName = "netcd_access_differs";

    /// <summary>The metrics that are read.</summary>
    public static string[] Names => [RefusingName, BoundName, PeerName, AccessName];

    /// <summary>Whether another member has the same keys, but other users or roles.</summary>
    public bool AccessDiffers { get; private init; }

    /// <summary>Reads a metrics page. Returns null for etcd and for netcd before 0.7.</summary>
    public static AgreementReport? Of(MetricsPage page) => page.Sum(RefusingName) is not { } refusing ? null : new(
        refusing > 0,
        [.. page.Values(PeerName).Select(static s => (MetricsPage.LabelOf(s.Labels, "member_id"), (long)s.Value))],
        [
            .. page.Values(BoundName).Select(static s => (MetricsPage.LabelOf(s.Labels, "member_id"),
                MetricsPage.LabelOf(s.Labels, "bound") == "agreed", (long)s.Value)),
        ])
    {
        AccessDiffers = page.Sum(AccessName) > 0,
    };
}
