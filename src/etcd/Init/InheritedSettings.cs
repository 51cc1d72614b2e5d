using System.Text.RegularExpressions;
using Netcd.CommandLine.Settings;
using Netcd.Primitives.GoText;

namespace Netcd.Etcd.Init;

/// <summary>Carries the settings that all existing members share over to the configuration of a new member.</summary>
internal sealed partial class InheritedSettings
{
    private readonly List<(PlannedMember Member, Dictionary<string, string> Entries)> _files = [];

    /// <summary>The keys that a new member got from the others.</summary>
    public SortedSet<string> Copied { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys that other members have, but whose value for a new member is not obvious.</summary>
    public SortedSet<string> Omitted { get; } = new(StringComparer.Ordinal);

    /// <summary>Adds the configuration file of an existing member.</summary>
    public void Add(PlannedMember member, string text) => _files.Add((member, EntriesOf(text)));

    /// <summary>Returns a generated configuration with the shared settings.</summary>
    /// <param name="text">The configuration of a new member.</param>
    /// <param name="configDir">The directory of that member's own files.</param>
    public string ApplyTo(string text, string configDir)
    {
        Dictionary<string, string> generated = EntriesOf(text);
        foreach (string key in _files.SelectMany(static file => file.Entries.Keys)
            .Distinct().Where(static key => !NeverInherited().IsMatch(key)))
        {
            // Members on one machine name their own copies of the same file by different paths.
            string? own = generated.GetValueOrDefault(key);
            if (_files.TrueForAll(file => !file.Entries.TryGetValue(key, out string? entry)
                || entry.Replace($"{file.Member.ConfigDir}/", $"{configDir}/", StringComparison.Ordinal) == own))
            {
                continue;
            }

            // The new member must use the certificates that were just issued for it.
            if (_files.Select(file => file.Entries.GetValueOrDefault(key)).Distinct().ToArray() is not [{ } shared]
                || _files.Exists(file => IsTiedTo(file.Member, shared))
                || key.Split('.') is [_, "cert-file" or "key-file"])
            {
                Omitted.Add(key);
                continue;
            }

            Copied.Add(key);
            text = key.Split('.', 2) is [TlsSection.Clients or TlsSection.Peers, _] path
                ? TlsSection.Set(text, path[0], path[1], shared)!
                : own is null ? $"{text}\n{shared}\n" : text.Replace(own, shared, StringComparison.Ordinal);
        }

        return text;
    }

    private static bool IsTiedTo(PlannedMember member, string entry) =>
        entry.Contains(member.Address, StringComparison.Ordinal) || (member.IsLocal && OnePerMachine().IsMatch(entry));

    /// <summary>Returns the text of each top-level entry, and the value of each <c>SECTION.KEY</c> for TLS.</summary>
    private static Dictionary<string, string> EntriesOf(string text)
    {
        ILookup<string, string> written = Entry().Matches(text.ReplaceLineEndings("\n"))
            .ToLookup(static entry => entry.Groups[1].Value, static entry => entry.Value.TrimEnd());
        var entries = new Dictionary<string, string>();
        foreach ((string key, YamlNode node) in YamlReader.Read(text).Members)
        {
            if (key.ToLowerInvariant() is (TlsSection.Clients or TlsSection.Peers) and var section)
            {
                foreach ((string inner, YamlNode value) in node.Members.Where(m => m.Value.Kind != YamlKind.Null))
                {
                    entries[$"{section}.{inner.ToLowerInvariant()}"] = Flow(value);
                }
            }
            else
            {
                // A file in JSON has no such lines.
                entries[key] = written[key].LastOrDefault() ?? $"{key}: {Flow(node)}";
            }
        }

        return entries;
    }

    private static string Flow(YamlNode node) => node.Kind switch
    {
        YamlKind.Null => "null",
        YamlKind.String => GoQuote.Quote(node.Text),
        YamlKind.Array => $"[{string.Join(", ", node.Items.Select(Flow))}]",
        YamlKind.Object =>
            $"{{{string.Join(", ", node.Members.Select(static m => $"{GoQuote.Quote(m.Key)}: {Flow(m.Value)}"))}}}",
        _ => node.Text,
    };

    [GeneratedRegex("""^["']?(\w[\w-]*)["']? *:.*((\n(#.*)?)*\n(- |[ \t]).*)*""", RegexOptions.Multiline)]
    private static partial Regex Entry();

    // These identify a member, or are meant for one start only.
    [GeneratedRegex("^(name|data-dir|(listen|advertise)-(client|peer)-urls"
        + "|initial-(cluster|advertise).*|take-over-.*|force-new-cluster.*)$")]
    private static partial Regex NeverInherited();

    [GeneratedRegex(@"^\W?(wal-dir|listen-|audit-log-path|log-outputs)")]
    private static partial Regex OnePerMachine();
}
