using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports members whose connections use up the file descriptors that are not kept in reserve.</summary>
internal static class DescriptorRisks
{
    private const double WarningShare = 0.8;

    public static IEnumerable<RiskAnswer> Of(ClusterSample sample) =>
        from member in sample.Members
        from port in member.Figures?.Connections ?? []
        where port.Open >= port.Limit * WarningShare
        select new RiskAnswer(
            port.Open >= port.Limit ? Severity.Critical : Severity.Warning,
            port.Open >= port.Limit
                ? $"{member.Name} is out of file descriptors and refuses connections"
                : $"{member.Name} is running out of file descriptors",
            $"Its {port.Name} ports have {port.Open} connections, and its limit of open files allows {port.Limit}. "
            + "The other descriptors are reserved for its files and peers. List the connections on its machine to "
            + "find a client that leaks them, or raise the limit (LimitNOFILE, ulimit -n) and restart the member.",
            AdviceText.OnHostOf(member, "ss --tcp --numeric state established"),
            member.Name);
}
