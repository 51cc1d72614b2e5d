using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Netcd.Interop.Tests.Drills;

/// <summary>A message of netcd, from which a drill takes its commands and settings.</summary>
/// <param name="Json">An overview or a log line.</param>
internal sealed record Advice(JsonNode Json)
{
    /// <summary>All values, one to a line.</summary>
    public string Text => TextOf(Json);

    public string State => $"{Json["state"]}";

    /// <summary>The configuration entries that the message quotes.</summary>
    public string[] Settings =>
        [.. Regex.Matches(Text, "`([a-z-]+: [^`]+)`").Select(static entry => entry.Groups[1].Value).Distinct()];

    public static Advice Parse(string line) => new(JsonNode.Parse(line)!);

    /// <summary>Returns the first command that contains some words.</summary>
    public static string CommandIn(string text, string words) =>
        Regex.Match(text, $"(?<=^|`)etcd(.tl)? [^`\n]*{words}[^`\n]*", RegexOptions.Multiline) is { Success: true } it
            ? it.Value
            : throw new InvalidDataException($"No command has \"{words}\" in: {text}");

    /// <inheritdoc cref="CommandIn"/>
    public string Command(string words) => CommandIn(Text, words);

    private static string TextOf(JsonNode? node) => node switch
    {
        JsonObject fields => string.Join('\n', fields.Select(static field => TextOf(field.Value))),
        JsonArray items => string.Join('\n', items.Select(TextOf)),
        _ => $"{node}",
    };
}
