using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports members that refuse each other's tokens.</summary>
internal static class TokenRisks
{
    /// <summary>Compares the methods and public keys that the members report.</summary>
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample)
    {
        string[] groups =
        [
            .. sample.Members.Where(static member => member.Figures?.Settings.Tokens is not null)
                .GroupBy(static member => member.Figures!.Settings.Tokens)
                .Select(static group => $"{group.Key} on {Amounts.List([.. group.Select(static m => m.Name)])}"),
        ];
        return groups.Length > 1 ? [Mismatch($"The settings are {string.Join("; ", groups)}.")] : [];
    }

    public static RiskAnswer Mismatch(string evidence) => new(
        Severity.Critical,
        "The members have different JWT keys or token methods",
        $"{evidence} Calls fail or time out if a client logs in at one member and uses another. Give every member the "
        + "same --auth-token setting and key files, and restart those that change.");
}
