using System.Text.RegularExpressions;

namespace Netcd.Guides.Tests.Pages;

/// <summary>Compares an output with the one in the text. Pure.</summary>
internal static partial class Expectation
{
    private const string Anything = "…";

    /// <summary>Whether the output is what the page promises.</summary>
    /// <param name="expected">From the page.</param>
    /// <param name="actual">From the terminal.</param>
    /// <param name="anyOrder">Whether another program writes to the same terminal, so that lines come as they come.</param>
    public static bool Fits(string expected, string actual, bool anyOrder)
    {
        string[] wanted = Lines(expected);
        string[] got = Lines(actual);
        return InOrder(wanted, got) || (anyOrder && InAnyOrder(wanted, got));
    }

    private static bool InOrder(ReadOnlySpan<string> wanted, ReadOnlySpan<string> got)
    {
        if (wanted.IsEmpty)
        {
            return got.IsEmpty;
        }

        if (wanted[0] == Anything)
        {
            return InOrder(wanted[1..], got) || (!got.IsEmpty && InOrder(wanted, got[1..]));
        }

        return !got.IsEmpty && IsLine(wanted[0], got[0]) && InOrder(wanted[1..], got[1..]);
    }

    private static bool InAnyOrder(string[] wanted, string[] got)
    {
        var left = new List<string>(got);
        foreach (string line in wanted.Where(static line => line != Anything))
        {
            int found = left.FindIndex(other => IsLine(line, other));
            if (found < 0)
            {
                return false;
            }

            left.RemoveAt(found);
        }

        return left.Count == 0 || wanted.Contains(Anything);
    }

    private static bool IsLine(string wanted, string got) =>
        Regex.IsMatch(got, $"^{string.Join(".*", wanted.Split(Anything).Select(static part => Identifier().Replace(Regex.Escape(part), "[0-9a-f]+")))}$");

    /// <summary>The lines that count. Clients log to a pipe what they do not tell a person.</summary>
    private static string[] Lines(string text) =>
        [.. text.Split('\n').Where(static line => !line.StartsWith("{\"level\":", StringComparison.Ordinal)).Select(static line => Blanks().Replace(Variable().Replace(line, "#"), " ").Trim()).Where(static line => line.Length > 0)];

    /// <summary>What differs from run to run: times, sizes, numbers of processes, dates, netcd's own version.</summary>
    [GeneratedRegex(@"\b\d+(\.\d+)?(ns|µs|ms|s)\b|\b\d+(\.\d+)? ?([kKMG]i?)?B\b|(?<=process )\d+|(?<=netcd )\d+\.\d+\.\d+\S*|\d{4}-\d\d-\d\d")]
    private static partial Regex Variable();

    /// <summary>An id or a hash in the text. It stands for one of any length, since they are printed without leading zeros.</summary>
    [GeneratedRegex(@"\b(?=[a-f]*\d)[0-9a-f]{8,}\b")]
    private static partial Regex Identifier();

    [GeneratedRegex(@"\s+|[─-]{3,}")]
    private static partial Regex Blanks();
}
