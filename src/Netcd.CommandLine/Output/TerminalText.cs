using System.Globalization;
using System.Text;
using Netcd.Primitives;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Output;

/// <summary>Text of users where a terminal shows it in columns. Pure.</summary>
internal static class TerminalText
{
    /// <summary>First and last code points that take two columns: scripts of East Asia and emoji.</summary>
    private static readonly (int First, int Last)[] Wide =
        [(0x1100, 0x115f), (0x2e80, 0xa4cf), (0xac00, 0xd7a3), (0xf900, 0xfaff), (0xfe30, 0xfe6f), (0xff00, 0xff60), (0xffe0, 0xffe6), (0x1f300, 0x1faff), (0x20000, 0x3fffd)];

    /// <summary>The text with everything that could move the cursor, change colours or turn the direction of writing as an escape of Go.</summary>
    public static string Printable(string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange(' ', '~') || text.EnumerateRunes().All(ShellText.IsPrintable))
        {
            return text;
        }

        var result = new StringBuilder(text.Length + 8);
        foreach (Rune rune in text.EnumerateRunes())
        {
            result.Append(ShellText.IsPrintable(rune) ? rune.ToString() : GoQuote.Quote(rune.ToString())[1..^1]);
        }

        return result.ToString();
    }

    /// <summary>Columns that a printable text takes.</summary>
    public static int WidthOf(string text) => text.EnumerateRunes().Sum(static rune =>
        Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.EnclosingMark ? 0
        : Array.Exists(Wide, range => rune.Value >= range.First && rune.Value <= range.Last) ? 2
        : 1);
}
