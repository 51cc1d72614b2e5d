using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;

namespace Netcd.Diagnosis.Sampling;

/// <summary>Finds out whether the endpoints that the user gave are one cluster.</summary>
/// <param name="Clusters">The responses of the endpoints, grouped by cluster.</param>
/// <param name="Silent">The endpoints that did not respond and that no member advertises.</param>
internal sealed record EndpointSurvey(IReadOnlyList<List<MemberSample>> Clusters, IReadOnlyList<MemberSample> Silent)
{
    public bool IsSplit => Clusters.Count > 1;

    /// <summary>Compares the responses of the endpoints.</summary>
    /// <param name="probes">One sample for each endpoint, which is its only client URL.</param>
    /// <param name="members">The members according to one of the endpoints.</param>
    public static EndpointSurvey Of(IReadOnlyList<MemberSample> probes, IReadOnlyList<Member> members)
    {
        List<List<MemberSample>> clusters = [];
        foreach (MemberSample probe in probes.Where(static probe => probe.Status?.Header is not null))
        {
            if (clusters.Find(cluster => !cluster.Exists(other => AreSeparate(probe, other, members))) is { } own)
            {
                own.Add(probe);
            }
            else
            {
                clusters.Add([probe]);
            }
        }

        bool IsAdvertised(string endpoint) =>
            members.SelectMany(static m => m.ClientURLs).Any(url => url.EndsWith(endpoint, StringComparison.Ordinal));
        return new(clusters, [.. probes.Where(probe => !probe.Answers && !IsAdvertised(UrlOf(probe)))]);
    }

    /// <summary>Returns the finding for a split, or null.</summary>
    public RiskAnswer? SplitRisk() => !IsSplit ? null : new(
        Severity.Critical,
        $"The endpoints belong to {Clusters.Count} separate clusters",
        $"They are {string.Join("; ", Clusters.Select(Describe))}. If --endpoints is right, members were restored or "
        + "have taken over separately, and their data cannot be merged. Decide which cluster to keep. Save each of the "
        + "others with `etcdctl --endpoints=URL snapshot save FILE`, stop its members, and run doctor again. On each "
        + "stopped member, remove --take-over-from if it is set, and add the member with `etcdctl member replace NAME "
        + "--peer-urls=URL --role=voter`. Writes that only the other clusters accepted are then lost, except in those "
        + "snapshots.");

    /// <summary>Returns a finding for each endpoint that could not be attributed to the cluster.</summary>
    public IEnumerable<RiskAnswer> SilentRisks() => Silent.Select(static probe => new RiskAnswer(
        Severity.Warning,
        $"The endpoint {UrlOf(probe)} does not respond",
        $"It could not be checked: {probe.Problem.TrimEnd('.')}. If its member was removed, make sure that it is "
        + "stopped, and take it out of your endpoints."));

    private static string UrlOf(MemberSample probe) => probe.Member.ClientURLs[0];

    private static string Describe(List<MemberSample> cluster) =>
        $"{Amounts.List([.. cluster.Select(UrlOf)])} at revision {cluster.Max(static m => m.Status!.Header.Revision)}"
        + (cluster.TrueForAll(static m => m.Status!.Leader == 0) ? " without a leader" : "");

    // The cluster ID is not enough, because a takeover keeps it, and equal restores produce equal IDs.
    private static bool AreSeparate(MemberSample x, MemberSample y, IReadOnlyList<Member> members) =>
        x.Status!.Header.ClusterId != y.Status!.Header.ClusterId
        || AreTwins(x.Figures, y.Figures)
        || (x.Status.Leader != y.Status.Leader && (Excludes(x, y, members) || Excludes(y, x, members)));

    private static bool AreTwins(MemberFigures? x, MemberFigures? y)
    {
        static string? NameOf(MemberFigures page) =>
            page.Members.FirstOrDefault(member => $"{member.ID:x}" == page.MemberId)?.Name;
        return x?.MemberId is { } id && id == y?.MemberId && (x.Started != y.Started || NameOf(x) != NameOf(y));
    }

    // A member without a leader may not have heard of a new member. Only netcd, which also reports on its integrity,
    // has a complete list in its metrics.
    private static bool Excludes(MemberSample x, MemberSample y, IReadOnlyList<Member> members) =>
        x.Status!.Leader != 0
        && (x.Figures is { Integrity: not null } page ? page.Members : members)
            .All(member => member.ID != y.Status!.Header.MemberId);
}
