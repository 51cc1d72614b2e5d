using System.Text.RegularExpressions;

namespace Netcd.Etcd.Init;

/// <summary>Carries the settings that all existing members share over to the configuration of a new member.</summary>
internal sealed partial class InheritedSettings
{
    private readonly List<(PlannedMember Member, ILookup<string, string> Entries)> _files = [];

    /// <summary>The keys that a new member got from the others.</summary>
    public SortedSet<string> Copied { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys that other members have, but whose value for a new member is not obvious.</summary>
    public SortedSet<string> Omitted { get; } = new(StringComparer.Ordinal);

    /// <summary>Adds the configuration file of an existing member.</summary>
    public void Add(PlannedMember member, string text) => _files.Add((member, EntriesOf(text)));

    /// <summary>Returns a generated configuration with the shared settings.</summary>
    public string ApplyTo(string text)
    {
        ILookup<string, string> generated = EntriesOf(text);
        foreach (string key in _files.SelectMany(static file => file.Entries).Select(static entry => entry.Key)
            .Distinct().Where(static key => !NeverInherited().IsMatch(key)))
        {
            string? own = generated[key].LastOrDefault();
            if (_files.Select(file => file.Entries[key].LastOrDefault()).Distinct().ToArray() is not [{ } shared]
                || _files.Exists(file => IsTiedTo(file.Member, shared)))
            {
                Omitted.Add(key);
            }
            else if (shared != own)
            {
                Copied.Add(key);
                text = own is null ? $"{text}\n{shared}\n" : text.Replace(own, shared, StringComparison.Ordinal);
            }
        }

        return text;
    }

    private static bool IsTiedTo(PlannedMember member, string entry) =>
        entry.Contains(member.Address, StringComparison.Ordinal) || (member.IsLocal && OnePerMachine().IsMatch(entry));

    private static ILookup<string, string> EntriesOf(string text) => Entry().Matches(text.ReplaceLineEndings("\n"))
        .ToLookup(static entry => entry.Groups[1].Value, static entry => entry.Value.TrimEnd());

    [GeneratedRegex("""^["']?(\w[\w-]*)["']? *:.*((\n(#.*)?)*\n(- |[ \t]).*)*""", RegexOptions.Multiline)]
    private static partial Regex Entry();

    // These identify a member, or are meant for one start only.
    [GeneratedRegex("^(name|data-dir|(listen|advertise)-(client|peer)-urls|.*-transport-security"
        + "|initial-(cluster|advertise).*|take-over-.*|force-new-cluster.*)$")]
    private static partial Regex NeverInherited();

    [GeneratedRegex(@"^\W?(wal-dir|listen-|audit-log-path|log-outputs)")]
    private static partial Regex OnePerMachine();
}
