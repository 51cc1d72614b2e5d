using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Finds a change of the etcd version that has stopped halfway.</summary>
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
            if (Laggards(sample) is var (names, lowest, highest))
            {
                yield return new(
                    Severity.Warning,
                    $"Different versions keep the cluster at {lowest}",
                    $"Other members run {highest}. To finish an upgrade or the cancellation of a downgrade, "
                    + $"{Restart(names, highest)}. Upstream etcd needs that version's program instead.");
            }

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
                      + "version unless --emulated-version is set. The following command cancels it instead."
                      + (Laggards(sample) is var (names, _, top) ? $" You must then {Restart(names, top)}." : ""),
                "etcdctl downgrade cancel");
        }
    }

    private static string Restart(string names, Version version) =>
        $"restart {names} with --emulated-version={version}";

    /// <summary>Returns the members that run a lower minor version than another one, or null.</summary>
    private static (string Names, Version Lowest, Version Highest)? Laggards(ClusterSample sample)
    {
        (string Name, Version Line)[] members =
        [
            .. from member in sample.Members
               let parts = member.Status?.Version.Split('.')
               let line = parts is [var a, var b, ..] && Version.TryParse($"{a}.{b}", out Version? read) ? read : null
               where line is not null
               select (member.Name, line),
        ];
        Version? highest = members.Max(static member => member.Line);
        return members.Where(member => member.Line < highest).ToArray() is [_, ..] lower
            ? (Amounts.List([.. lower.Select(static m => m.Name)]), lower.Min(static m => m.Line)!, highest!)
            : null;
    }
}
