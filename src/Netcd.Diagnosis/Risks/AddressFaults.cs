using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports members that do not run at the peer URLs which the cluster has recorded for them.</summary>
internal static class AddressFaults
{
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample)
    {
        MemberSample[] misplaced = [.. Misplaced(sample).Where(member => OwnerOfPlace(sample, member) is not null)];
        MemberSample[] moved = [.. Misplaced(sample).Except(misplaced)];
        if (misplaced.Length > 0)
        {
            yield return OfSwap(sample, misplaced);
        }

        foreach (MemberSample member in sample.IsDown ? moved.Take(1) : moved)
        {
            yield return sample.IsDown ? WithoutQuorum(sample, moved) : OfMove(sample, member);
        }
    }

    /// <summary>Returns whether one of these findings accounts for the failed connections to a member.</summary>
    public static bool Explains(ClusterSample sample, MemberSample member) =>
        Misplaced(sample).Any(other => other.Id == member.Id || OwnerOfPlace(sample, other)?.Id == member.Id);

    // SettingRisks covers a single member, which nobody dials, and the default URL, which a member does not test.
    private static IEnumerable<MemberSample> Misplaced(ClusterSample sample) =>
        sample.Members.Where(member => sample.Members.Count > 1 && Configured(member) is not null
            && Recorded(member) != "http://localhost:2380");

    private static string? Configured(MemberSample member) => member.Figures?.Settings.UnrecordedPeerUrls;

    private static string Recorded(MemberSample member) => string.Join(',', member.Member.PeerURLs);

    /// <summary>
    /// Returns the member with whose settings this one runs. A member publishes its configured name as soon as it has a
    /// leader, so only before that can the name show that it has merely got another member's former address.
    /// </summary>
    private static MemberSample? OwnerOfPlace(ClusterSample sample, MemberSample member) =>
        sample.IsDown && member.Figures!.Settings.Name == member.Name
            ? null
            : sample.Members.FirstOrDefault(other =>
                other.Id != member.Id && other.Member.PeerURLs.Intersect(Configured(member)!.Split(',')).Any());

    private static RiskAnswer OfSwap(ClusterSample sample, MemberSample[] misplaced)
    {
        string[] hosts = [.. misplaced.Select(static m => m.Figures!.Settings.Name ?? m.Name).Order()];
        return new(
            Severity.Critical,
            $"{Amounts.List(hosts)} {(hosts.Length == 1 ? "runs" : "run")} with the data of another member",
            string.Concat(misplaced.Select(static member =>
                $"The data at {Configured(member)} is that of member {member.Id}, which the others dial at "
                + $"{Recorded(member)}. "))
            + "The disks or the addresses were probably swapped. Stop the members at these addresses, put each data "
            + "directory back on its own host, and start them."
            + (sample.IsDown || sample.Voters.Count - 2 >= sample.Quorum ? "" : " Writes pause in the meantime."));
    }

    private static RiskAnswer OfMove(ClusterSample sample, MemberSample member)
    {
        // A member without a leader would hold the command until its timeout.
        string endpoint = sample.Members.Any(static other => other.IsLeaderless)
            && sample.Members.FirstOrDefault(other => other.Member.ID == sample.Leader) is { } leader
            ? $"--endpoints={AdviceText.Argument(leader.Member.ClientURLs.FirstOrDefault(), "URL")} "
            : "";
        string urls = AdviceText.Argument(Configured(member), "URL");
        return new(
            Severity.Critical,
            $"The cluster has the wrong address for {member.Name}",
            $"The others dial {Recorded(member)}, which does not lead to it. Its settings say {Configured(member)}. "
            + "Its address has changed, or a member update was mistyped. If the settings are right, record them.",
            $"etcdctl {endpoint}member update {member.Id} --peer-urls={urls}",
            member.Name);
    }

    private static RiskAnswer WithoutQuorum(ClusterSample sample, MemberSample[] moved)
    {
        (string Name, string Urls)[] voters =
        [
            .. sample.Voters.Select(static (member, i) => (
                AdviceText.Argument(member.Member.Name, $"NAME_{i + 1}"),
                AdviceText.Argument(Configured(member) ?? (member.Answers ? Recorded(member) : null), $"URL_{i + 1}"))),
        ];
        string cluster = string.Join(',', voters.SelectMany(v => v.Urls.Split(',').Select(url => $"{v.Name}={url}")));
        string[] silent = [.. sample.Voters.Where(m => !m.Answers).Except(moved).Select(static m => m.Name)];
        return new(
            Severity.Critical,
            $"The cluster has the wrong address for {Amounts.List([.. moved.Select(static m => m.Name)])}",
            string.Concat(moved.Select(static m => $"{m.Name} is at {Configured(m)} but is dialed at {Recorded(m)}. "))
            + (silent.Length == 0 ? ""
                : $"First make sure that {Amounts.List(silent)} {(silent.Length == 1 ? "is" : "are")} running, and run "
                    + "etcdctl doctor with the current endpoints of all members. ")
            + "The member list cannot change without a quorum. Unless you can go back to the old addresses, stop all "
            + "members and copy their data directories to one machine. The following command reads those (DIRS), "
            + "checks that they have every write, and creates a new directory for each voter. On each host, move the "
            + "old directory aside, put the new one in its place, and start the member.",
            string.Join(" && ", voters.Select(voter =>
                $"etcdutl recover DIRS --data-dir={voter.Name}.new --name={voter.Name} "
                + $"--initial-advertise-peer-urls={voter.Urls} --initial-cluster={cluster}")));
    }
}
