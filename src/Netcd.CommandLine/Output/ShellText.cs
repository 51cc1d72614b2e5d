namespace Netcd.CommandLine.Output;

/// <summary>Writes the words of suggested commands.</summary>
internal static class ShellText
{
    /// <summary>Quotes a word if a POSIX shell would otherwise change it.</summary>
    public static string Quote(string word) =>
        word.Length > 0 && word.All(static c => char.IsAsciiLetterOrDigit(c) || "/._-,:@".Contains(c))
            ? word
            : $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
