using System.Text;
using Google.Protobuf;
using Netcd.CommandLine.Commands;
using static Netcd.Primitives.GoText.GoQuote;

namespace Netcd.Etcdctl.Transfer;

/// <summary>Refuses a pruning import whose input and flags are valid, but look like the result of a slip.</summary>
internal sealed class PruneGuard(DesiredKeys desired, ImportOptions options)
{
    private const int MaxTypos = 2;

    private IEnumerable<int> Indexes => Enumerable.Range(0, desired.Count);

    private IEnumerable<ByteString> Imported => Indexes.Where(i => !desired.IsDeletion(i)).Select(desired.KeyAt);

    private IEnumerable<ByteString> Deleted => Indexes.Where(desired.IsUnleasedDeletion).Select(desired.KeyAt);

    /// <summary>Checks the import, after the surplus keys were added to it.</summary>
    /// <exception cref="CommandException">It looks like a slip.</exception>
    public void Check()
    {
        if ((EmptyInput() ?? Root() ?? MismatchedPrefixes() ?? StrayKey() ?? MistypedKey() ?? Neighbors()) is { } slip)
        {
            string loss = new KeySample(Deleted) is { Count: > 0 } keys ? $" --prune would have deleted {keys}." : "";
            throw new CommandException(
                ExitCode.InvalidInput, $"{slip}.{loss} Nothing was imported. If you mean this, add --force");
        }
    }

    /// <summary>Describes how <c>--dest-prefix</c> drops or doubles a separator, or returns null.</summary>
    public string? MismatchedPrefixes()
    {
        if (options.DestinationPrefix is not [.., var end] target || Imported.FirstOrDefault() is not { } first)
        {
            return null;
        }

        byte[] source = desired.SourcePrefix;
        bool isMismatched = source is [.., var last]
            ? last != end && (IsSeparator(last) || IsSeparator(end))
            : IsSeparator(end) && first[target.Length] == end;
        byte[] original = [.. source, .. first.Span[target.Length..]];
        return isMismatched
            ? $"the prefixes {Quote(source)} and {Quote(target)} end differently, so {Quote(original)} becomes "
                + $"{Quote(first.Span)}: end both with the same separator"
            : null;
    }

    private static bool IsSeparator(byte b) => "/:.|\\_-"u8.Contains(b);

    private string? EmptyInput() => Imported.Any() || !Deleted.Any() ? null
        : $"the export of {Quote(desired.SourcePrefix)} has no keys: check its prefix, its source and any filter";

    /// <summary>An unset variable turns <c>/$ENV</c> into the root. Only an export can show that it is meant.</summary>
    private string? Root() =>
        options.Target is [(byte)'/'] && (options.DestinationPrefix is not null || desired.Input.Prefixes.Count == 0)
            ? "the prefix \"/\" covers the keys of all applications: check it for an unset variable"
            : null;

    private string? StrayKey() => desired.Input.Stray is var (key, line)
        ? $"line {line}: {Quote(key)} is outside the exported prefix: correct or remove that key"
        : null;

    /// <summary>
    /// A file without marks may cover several prefixes. An ignored key counts as a typo only if it differs from a key
    /// that would be deleted by a letter or two of the prefix.
    /// </summary>
    private string? MistypedKey()
    {
        if (desired.Input is not { Prefixes: [], IsFromGet: false } || desired.Ignored == 0)
        {
            return null;
        }

        string prefix = Encoding.Latin1.GetString(desired.SourcePrefix);
        HashSet<ByteString> deleted = [.. Deleted];
        return (
            from ignored in desired.IgnoredKeys
            from cut in Enumerable.Range(prefix.Length - MaxTypos, (2 * MaxTypos) + 1)
            where cut >= 0 && cut <= ignored.Key.Length
                && deleted.Contains(ByteString.CopyFrom([.. options.Target, .. ignored.Key[cut..]]))
                && Suggestions.Distance(Encoding.Latin1.GetString(ignored.Key, 0, cut), prefix) <= MaxTypos
            select $"line {ignored.Line}: {Quote(ignored.Key)} is outside --prefix, but resembles a key that the "
                + "input lacks: check it for a typo").FirstOrDefault();
    }

    /// <summary>Finds deletions beside the imported keys, in a range that the input may never have covered.</summary>
    private string? Neighbors()
    {
        if (Imported.FirstOrDefault() is not { } first)
        {
            return null;
        }

        byte[] target = options.Target;
        byte[] shared = [.. first.Span[..first.Span.CommonPrefixLength(Imported.Last().Span)]];
        if (desired.Input.IsFromGet && desired.Ignored == 0 && DeletesOutside(shared))
        {
            return "the output of `get` does not say which range it covers, and all its keys begin with "
                + $"{Quote(shared)}: give that prefix, or use `etcdctl export`";
        }

        bool isExported = desired.Input.Prefixes.Count > 0 && target.SequenceEqual(desired.SourcePrefix);
        byte[] directory = [.. target, (byte)'/'];
        return !isExported && target[^1] != '/' && shared.AsSpan().StartsWith(directory) && DeletesOutside(directory)
            ? $"the prefix {Quote(target)} also matches keys outside {Quote(directory)}: add the final slash"
            : null;
    }

    private bool DeletesOutside(byte[] prefix) => Deleted.Any(key => !key.Span.StartsWith(prefix));
}
