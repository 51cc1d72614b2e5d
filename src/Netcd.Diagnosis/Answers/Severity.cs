namespace Netcd.Diagnosis.Answers;

/// <summary>How much a risk matters.</summary>
internal static class Severity
{
    /// <summary>It hurts now, or will within days.</summary>
    public const string Critical = "critical";

    /// <summary>It will hurt if nothing is done.</summary>
    public const string Warning = "warning";

    /// <summary>Good to know.</summary>
    public const string Info = "info";

    /// <summary>Sorts the worst first.</summary>
    public static int Rank(string severity) => severity switch { Critical => 0, Warning => 1, _ => 2 };
}
