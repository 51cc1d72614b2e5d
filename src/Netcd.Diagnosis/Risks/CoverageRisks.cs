using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports members that respond, but not to every check or not at their own address.</summary>
internal static class CoverageRisks
{
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample)
    {
        MemberSample[] members = [.. sample.Members.Where(member => !MemberFaults.Explains(sample, member))];
        string[] sharing =
        [
            .. members.Where(member => members.Any(other => other.Id != member.Id
                && other.Member.ClientURLs.Intersect(member.Member.ClientURLs).Any())).Select(static m => m.Name),
        ];
        if (sharing.Length > 0)
        {
            yield return new(
                Severity.Info,
                $"{Amounts.List(sharing)} advertise the same client URL",
                "Commands with --cluster, such as defrag, may miss some of them. Use each member's own address.");
        }

        foreach (MemberSample member in members.Where(static member => member.Answers))
        {
            if (!member.IsReachable && member.DiskStall is null && !sharing.Contains(member.Name))
            {
                yield return new(
                    Severity.Warning,
                    $"Cannot connect to {member.Name} from here",
                    "It is running, and was checked through another member. A direct request failed: "
                    + $"{member.Problem.TrimEnd('.')}. It advertises {string.Join(", ", member.Member.ClientURLs)}.",
                    Member: member.Member.Name);
            }

            if (member is { IsReachable: true, AdvertisedProblem: { } problem, Member.ClientURLs: [_, ..] urls })
            {
                yield return new(
                    Severity.Warning,
                    $"The advertised client URL of {member.Name} does not work from here",
                    $"It responds at your endpoint, but not at {string.Join(", ", urls)}: {problem.TrimEnd('.')}. "
                    + "Clients that use the member list fail if they cannot reach that URL either. In that case, "
                    + "correct --advertise-client-urls.",
                    Member: member.Member.Name);
            }

            if (member.MetricsProblem is { } cause)
            {
                yield return new(
                    Severity.Warning,
                    $"The metrics of {member.Name} could not be read",
                    "Its disk, backups, certificates, clock and peer connections were not checked: "
                    + $"{cause.TrimEnd('.')}. etcd and netcd before 0.4 must serve /metrics at their client URLs.",
                    Member: member.Member.Name);
            }

            if (member is { Status: null, IsLeaderless: false })
            {
                yield return new(
                    Severity.Warning,
                    $"The status of {member.Name} could not be read",
                    "Its database size, alarms and lag were not checked, because it denied the request. Run etcdctl "
                    + "doctor as a user with the root role.",
                    Member: member.Member.Name);
            }
        }
    }
}
