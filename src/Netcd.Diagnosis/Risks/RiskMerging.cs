using Netcd.Diagnosis.Answers;

namespace Netcd.Diagnosis.Risks;

/// <summary>Merges findings that differ only in the member that they name.</summary>
internal static class RiskMerging
{
    public static IEnumerable<RiskAnswer> MergeMembers(this IEnumerable<RiskAnswer> risks) => risks
        .Distinct()
        .GroupBy(static risk => risk with
        {
            Title = TitleWithoutMember(risk),
            Member = null,
            Command = AdviceText.IsOnHost(risk.Command) ? null : risk.Command,
        })
        .Select(static same => same.Skip(1).Select(static risk => risk.Member).OfType<string>().ToArray() switch
        {
            [] => same.First(),
            var others => same.First() with { Title = $"{same.First().Title} (also {Amounts.List(others)})" },
        });

    private static string TitleWithoutMember(RiskAnswer risk) =>
        $" {risk.Title} ".Replace($" {risk.Member} ", "  ", StringComparison.Ordinal);
}
