using System.Text.RegularExpressions;

namespace Netcd.Etcd.Init;

/// <summary>Edits the TLS sections of a configuration, and keeps its comments and layout.</summary>
internal static partial class TlsSection
{
    public const string Clients = "client-transport-security";
    public const string Peers = "peer-transport-security";

    /// <summary>Replaces a key that takes one line, or adds it.</summary>
    /// <returns>The new text, or null if the section is missing or is not an indented block.</returns>
    public static string? Set(string text, string section, string key, string yaml)
    {
        if (Block().Matches(text).LastOrDefault(match => match.Groups["name"].Value == section) is not { } block)
        {
            return null;
        }

        CaptureCollection keys = block.Groups["key"].Captures;
        for (int i = 0; i < keys.Count; i++)
        {
            if (keys[i].Value == key)
            {
                Capture value = block.Groups["value"].Captures[i];
                return $"{text[..value.Index]} {yaml}{text[(value.Index + value.Length)..]}";
            }
        }

        Group end = block.Groups["end"];
        string? indent = block.Groups["indent"].Captures.FirstOrDefault()?.Value;
        return indent is null ? null : text.Insert(end.Index + end.Length, $"{indent}{key}: {yaml}{end.Value}");
    }

    [GeneratedRegex(
        @"^(?<name>[\w-]+): *(#[^\r\n]*)?(?<end>\r?\n)"
        + @"(((?<indent> +)(?<key>[\w<-]+):(?<value>[^\r\n]*)|[ #][^\r\n]*|)(\r?\n|\z))*",
        RegexOptions.Multiline)]
    private static partial Regex Block();
}
