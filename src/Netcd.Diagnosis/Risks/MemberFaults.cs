using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports members that run but cannot do their part, and that a restart would not help.</summary>
internal static class MemberFaults
{
    private const string CheckNetwork = "Check the firewall, the certificates, and that --listen-peer-urls matches "
        + "the peer URL in the member list.";

    private const string ListMembers = "etcdctl member list --write-out=table";

    /// <summary>Returns the findings, the most urgent first.</summary>
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample) =>
    [
        .. sample.Members.Where(static member => member.HasLostDirectory)
            .OrderByDescending(static member => member.Status?.RaftAppliedIndex)
            .Select(member => OfLostDirectory(sample, member)),
        .. CertificateRisks.OfUnreachable(sample),
        .. ClockRisks.OfRejecting(sample),
        .. AddressFaults.Of(sample),
        .. PeerErrors.OfTls(sample),
        .. sample.IsDown ? [] : OfNetwork(sample),
    ];

    /// <summary>Returns whether the cause of the failed connections to a member has a finding of its own.</summary>
    public static bool Explains(ClusterSample sample, MemberSample member) =>
        AddressFaults.Explains(sample, member) || ClockRisks.RejectsCertificates(member)
        || PeerErrors.Explains(sample, member);

    /// <summary>Says where members are dialed, where they listen and what fails, as far as that is known.</summary>
    public static string Addresses(ClusterSample sample, IEnumerable<MemberSample> members) => string.Concat(
        from member in members
        where member.Member.PeerURLs.Count > 0
        select $" {member.Name} is dialed at {string.Join(',', member.Member.PeerURLs)}"
            + (member.Figures?.Settings.ListenPeerUrls is { } urls ? $" and listens at {urls}." : ".")
            + PeerErrors.About(sample, member));

    private static RiskAnswer OfLostDirectory(ClusterSample sample, MemberSample member)
    {
        string url = AdviceText.Argument(member.Member.ClientURLs.FirstOrDefault(), "URL");
        return new(
            Severity.Critical,
            $"The data directory of {member.Name} was deleted or replaced",
            "It no longer votes, and its data lasts only as long as its process. If the directory was moved, move it "
            + "back, and the member resumes. Otherwise, save a snapshot before you stop it. "
            + (sample.IsDown
                ? "If too few members with their data remain for a quorum, stop all members and restore the newest "
                    + "snapshot with etcdutl snapshot restore."
                : $"Then stop it, and run `etcdctl member replace {member.Id}`."),
            $"etcdctl --endpoints={url} snapshot save rescued-{member.Id}.db --consistency=s",
            member.Name);
    }

    private static IEnumerable<RiskAnswer> OfNetwork(ClusterSample sample)
    {
        MemberSample[] voters =
            [.. sample.Voters.Where(m => m.DiskStall is null && !m.HasLostDirectory && !Explains(sample, m))];
        string Check(string[] names) => CheckNetwork + Addresses(sample, voters.Where(m => names.Contains(m.Name)));

        string[] closed = Names(voters, member => member is { Answers: false, Integrity: null }
            && (sample.HasServedRead || member is { IsSeenByPeers: true, PeerProblem: not null }));
        if (closed.Length > 0)
        {
            yield return new(
                Severity.Critical,
                $"Incoming connections to {Amounts.List(closed)} fail",
                "The cluster has a quorum, because a member also votes over the connections that it opens itself. "
                + $"Two such members cannot reach each other, so one failure can stop writes. {Check(closed)}",
                ListMembers);
        }

        if (Names(voters, static member => member.IsLeaderless) is [_, ..] isolated)
        {
            yield return new(
                Severity.Critical,
                $"The leader has no contact with {Amounts.List(isolated)}",
                $"Clients cannot write there. {Check(isolated)}",
                ListMembers);
        }

        MemberSample[] connected = [.. voters.Where(static member => member.Figures?.Reached.Count > 0)];
        if (Names(connected, x => connected.Any(y => x.Id != y.Id && !Reaches(x, y) && !Reaches(y, x)))
            is [_, ..] apart)
        {
            yield return new(
                Severity.Critical,
                $"Connections between {Amounts.List(apart)} fail",
                $"If the leader fails, they may be unable to elect a new one. {Check(apart)}",
                ListMembers);
        }
    }

    private static bool Reaches(MemberSample from, MemberSample to) => from.Figures!.Reached.Contains(to.Id);

    private static string[] Names(MemberSample[] members, Func<MemberSample, bool> match) =>
        [.. members.Where(match).Select(static member => member.Name)];
}
