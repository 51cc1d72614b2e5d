using SharpYaml;

namespace Netcd.CommandLine.Settings;

/// <summary>Says what is wrong with a YAML text and in which line, in the words of etcd's YAML library. Pure.</summary>
internal static class YamlMistake
{
    private const string Tab = "found character that cannot start any token: a tab; indent with spaces";

    /// <summary>What the parser found.</summary>
    /// <param name="found">Its exception.</param>
    /// <param name="text">The whole text.</param>
    /// <param name="bracket">Line of the innermost open bracket; 0 for none.</param>
    public static SettingsFileException Of(YamlException found, string text, int bracket)
    {
        string cause = Words(found.Message.Split("): ", 2)[^1]);

        // The end of the range is where the scanner met the character.
        bool isTab = found.End.Index < text.Length && text[found.End.Index] == '\t';
        return isTab ? At(found.End.Line + 1, Tab, inner: found) : At(found.Start.Line + 1, cause, bracket, found);
    }

    /// <summary>A mistake in a line.</summary>
    /// <param name="line">The line, from 1.</param>
    /// <param name="cause">What is wrong there.</param>
    /// <param name="bracket">Line of the innermost open bracket, which is where one is missing as a rule; 0 for none.</param>
    /// <param name="inner">What the parser said.</param>
    public static SettingsFileException At(int line, string cause, int bracket = 0, Exception? inner = null) =>
        new(
            $"error converting YAML to JSON: yaml: line {line}: "
            + cause + Opening(bracket),
            line, inner)
        { Cause = cause + Opening(bracket) };

    private static string Opening(int bracket) => bracket == 0 ? "" : $" (the opening bracket is on line {bracket})";

    // Without the part that tells what the parser was doing.
    private static string Words(string cause)
    {
        int comma = cause.StartsWith("While ", StringComparison.Ordinal) ? cause.IndexOf(", ", StringComparison.Ordinal) : -1;
        string words = cause[(comma < 0 ? 0 : comma + 2)..].Trim().TrimEnd('.');
        words = char.ToLowerInvariant(words[0]) + words[1..];
        words = words.StartsWith("find ", StringComparison.Ordinal) ? "found" + words[4..] : words;
        return words == "found unexpected end of stream" ? $"{words}: the quote that begins here is not closed" : words;
    }
}
