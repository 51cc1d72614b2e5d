using System.Text.Unicode;
using Netcd.Client;

namespace Netcd.Extensions.Configuration;

/// <summary>The keys and values of a source at one moment.</summary>
/// <param name="Entries">The whole keys with their values.</param>
/// <param name="Revision">A revision at which the cluster had these values, or 0 if that is unknown.</param>
internal sealed record SettingsSnapshot(IReadOnlyDictionary<string, string> Entries, long Revision)
{
    /// <summary>Describes a key that has no effect, or is null.</summary>
    public string? Conflict { get; private init; }

    /// <summary>The revision at which each key was written. A copy does not have these.</summary>
    private Dictionary<string, long> Written { get; init; } = [];

    /// <summary>Takes the entries of a range. Of several keys for one setting, the last one written applies.</summary>
    public static SettingsSnapshot Of(IEnumerable<EtcdEntry> range)
    {
        var settings = new Dictionary<string, EtcdEntry>(StringComparer.OrdinalIgnoreCase);
        (long revision, string? conflict) = (0, null);
        foreach (EtcdEntry entry in range.OrderBy(static entry => entry.Revision)
            .ThenBy(static entry => entry.Key.ToString(), StringComparer.Ordinal))
        {
            revision = entry.Revision;
            if (!Utf8.IsValid(entry.Key.Bytes.Span))
            {
                conflict ??= $"ignores the key \"{entry.Key}\", which is not valid UTF-8. Rename or delete it.";
                continue;
            }

            string path = SettingsReader.PathOf(entry.Key);
            if (settings.TryGetValue(path, out EtcdEntry? earlier) && earlier.Value != entry.Value)
            {
                conflict ??= $"has the keys \"{entry.Key}\" and \"{earlier.Key}\" for one setting, and uses the one "
                    + "that was written last. Delete one of them.";
            }

            settings[path] = entry;
        }

        return new(settings.Values.ToDictionary(static e => e.Key.ToString(), static e => e.Value.ToString()), revision)
        {
            Conflict = conflict,
            Written = settings.Values.ToDictionary(static e => e.Key.ToString(), static e => e.Revision),
        };
    }

    /// <summary>Returns whether a key has another value than in earlier settings, but was not written since.</summary>
    public bool Undoes(SettingsSnapshot earlier) => Written.Any(key =>
        key.Value <= earlier.Revision && earlier.Entries.TryGetValue(key.Key, out string? value)
        && value != Entries[key.Key]);

    /// <summary>Returns whether both have the same keys, values and revision.</summary>
    public bool Matches(SettingsSnapshot? other) =>
        other?.Revision == Revision && other.Entries.Count == Entries.Count && !Entries.Except(other.Entries).Any();
}
