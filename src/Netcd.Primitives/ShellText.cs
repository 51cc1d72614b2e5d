using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Netcd.Primitives.GoText;

namespace Netcd.Primitives;

/// <summary>
/// Writes names, paths and keys into the commands and variables that netcd prints, so that a shell reads them as text.
/// The results contain no control characters.
/// </summary>
internal static class ShellText
{
    /// <summary>Quotes a word if a shell would otherwise change it.</summary>
    public static string Quote(string word) =>
        word is [not '=', ..] && word.All(static c => char.IsAsciiLetterOrDigit(c) || "/._-+,:@%=".Contains(c)) ? word
        : word.EnumerateRunes().All(IsPrintable) ? $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'"
        : Escape(Encoding.UTF8.GetBytes(word));

    /// <summary>Quotes bytes that may not be UTF-8. No argument can contain a NUL byte.</summary>
    public static string Quote(ReadOnlySpan<byte> word) =>
        Utf8.IsValid(word) ? Quote(Encoding.UTF8.GetString(word)) : Escape(word);

    /// <summary>Quotes the last argument of a command, so that it cannot be taken for a flag either.</summary>
    public static string Positional(ReadOnlySpan<byte> word) => (word.StartsWith("-"u8) ? "-- " : "") + Quote(word);

    /// <summary>Quotes a path, so that it cannot be taken for a flag either.</summary>
    public static string Path(string path) => Quote(path.StartsWith('-') ? "./" + path : path);

    /// <summary>Returns <c>NAME="VALUE"</c> as etcd prints it, unless a shell would change that value.</summary>
    public static string Assignment(string name, string value) =>
        GoQuote.Quote(value) is var quoted && quoted.AsSpan().IndexOfAny("\\$`!") < 0
            ? $"{name}={quoted}"
            : $"{name}={Quote(value)}";

    /// <summary>Returns whether a terminal shows a character, instead of acting on it.</summary>
    public static bool IsPrintable(Rune rune) => Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control
        or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);

    private static string Escape(ReadOnlySpan<byte> word) => $"$'{string.Concat(word.ToArray().Select(Escape))}'";

    private static string Escape(byte b) =>
        char.IsAsciiLetterOrDigit((char)b) || b == '/' ? $"{(char)b}" : "\\" + Convert.ToString(b, 8).PadLeft(3, '0');
}
