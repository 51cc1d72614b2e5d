using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Finds a downgrade that was enabled and has been neither finished nor canceled.</summary>
internal static class DowngradeRisks
{
    private static readonly Version Oldest = new(3, 5);

    /// <summary>Returns the finding, if there is one.</summary>
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample)
    {
        // A member that lags may not know yet that the downgrade has ended.
        var newest = sample.Members.Select(static member => member.Status)
            .Where(static status => status?.DowngradeInfo is not null)
            .MaxBy(static status => status!.RaftAppliedIndex);
        if (newest?.DowngradeInfo is not { Enabled: true } downgrade
            || !Version.TryParse(downgrade.TargetVersion, out Version? version))
        {
            yield break;
        }

        string target = version.ToString(2);
        string[] waiting =
        [
            .. sample.Members
                .Where(member => member.Status?.Version.StartsWith(target + ".", StringComparison.Ordinal) != true)
                .Select(static member => member.Name),
        ];
        if (waiting.Length > 0)
        {
            yield return new(
                Severity.Warning,
                $"The downgrade to {target} is not finished",
                version < Oldest
                    ? $"netcd cannot emulate {target}, and members of etcd 3.5 cannot restart until you cancel it."
                    : $"To finish it, restart {Amounts.List(waiting)} with version {target}. netcd chooses that "
                      + "version unless --emulated-version is set. The following command cancels it instead.",
                "etcdctl downgrade cancel");
        }
    }
}
