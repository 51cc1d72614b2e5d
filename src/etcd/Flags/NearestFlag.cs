using Netcd.CommandLine.Commands;

namespace Netcd.Etcd.Flags;

/// <summary>Guesses which setting a mistyped name means. Pure.</summary>
internal static class NearestFlag
{
    private const int LargestDistance = 3;

    /// <summary>The flag whose name is nearest to a word; null when none is near.</summary>
    public static FlagSpec? ToName(string word) =>
        Find(word, FlagTable.All.Where(static f => f.Group != FlagGroup.Hidden), static f => [f.Name]);

    /// <summary>The setting that a key of the configuration file may mean. Names of flags and variables are known too: <c>cert-file</c> is <c>client-transport-security.cert-file</c> there.</summary>
    public static FlagSpec? ToKey(string key) =>
        Find(
            key.StartsWith("ETCD_", StringComparison.OrdinalIgnoreCase) ? key[5..] : key,
            FlagTable.All.Where(static f => f.ConfigKey.Length > 0),
            static f => [f.ConfigKey, f.Name]);

    private static FlagSpec? Find(string word, IEnumerable<FlagSpec> flags, Func<FlagSpec, string[]> namesOf)
    {
        string wanted = Letters(word);
        int limit = Math.Min(LargestDistance, wanted.Length / 2);
        (FlagSpec? best, int smallest) = (null, limit + 1);
        foreach (FlagSpec flag in flags)
        {
            int distance = namesOf(flag).Min(name => Suggestions.Distance(wanted, Letters(name)));
            (best, smallest) = distance < smallest ? (flag, distance) : (best, smallest);
        }

        return best;
    }

    // data_dir, dataDir and data-dir differ in nothing else.
    public static string Letters(string name) =>
        string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant();
}
