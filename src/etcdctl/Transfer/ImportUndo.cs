using Google.Protobuf;
using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Session;
using Netcd.Primitives;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Transfer;

/// <summary>
/// Builds the command that undoes an import. It names each key that the import wrote, because any prefix could also
/// cover the keys of other clients. The values stay in the cluster's history.
/// </summary>
internal static class ImportUndo
{
    public const string RevisionFlag = "undo";
    public const string FileFlag = "undo-keys";

    private const int MaxListedBytes = 400;

    /// <summary>Returns the advice, with the command on its last line.</summary>
    /// <param name="context">The run, whose variables the command needs too.</param>
    /// <param name="keys">The keys that were written or deleted.</param>
    /// <param name="revision">A revision between the plan and the first write.</param>
    /// <param name="import">The start of the command, with the connection flags.</param>
    /// <param name="what">What is undone.</param>
    public static string Describe(
        ToolContext context, IReadOnlyList<ByteString> keys, long revision, string? import, string what = "import")
    {
        try
        {
            bool fits = keys.Sum(static key => key.Length + 1L) <= MaxListedBytes
                && !keys.Any(static key => key.Span.Contains((byte)0));
            string arguments = fits
                ? "-- " + string.Join(' ', keys.Select(static key => ShellText.Quote(key.Span)))
                : $"--{FileFlag}={ShellText.Quote(Save(keys))}";

            // The variable may have been set for one command only, and the undo must not reach another cluster.
            string? variable = ((string[])[GlobalFlags.Endpoints, GlobalFlags.DiscoverySrv])
                .Where(flag => import?.Contains($" --{flag}=", StringComparison.Ordinal) != true)
                .Select(FlagEnvironment.NameOf)
                .FirstOrDefault(name => context.Environment.GetValueOrDefault(name) is [_, ..]);
            string how = variable is null ? "with" : $"by running this with the same {variable}";
            return $"Until revision {revision} is compacted, you can undo the {what}, and any later change of the "
                + $"keys that it wrote, {how}:\n  {import} --{RevisionFlag}={revision} {arguments}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"Cannot save the list of keys for an undo: {e.Message} Until it is compacted, "
                + $"`etcdctl export --rev {revision}` prints the earlier values.";
        }
    }

    /// <summary>Returns the keys that such a command names.</summary>
    /// <exception cref="CommandException">It names none, or its file is not a list of keys.</exception>
    public static ByteString[] KeysOf(Invocation invocation)
    {
        string path = invocation.Flags.Text(FileFlag);
        ArgumentBytes.RequireText([path]);
        try
        {
            ByteString[] keys =
            [
                .. invocation.Arguments.Select(static key => ByteString.CopyFrom(ArgumentBytes.Encode(key)))
                    .Concat(path.Length > 0 ? File.ReadLines(path).Select(ByteString.FromBase64) : [])
                    .Where(static key => !key.IsEmpty).Distinct(),
            ];
            return keys.Length > 0
                ? keys
                : throw CommandException.BadArguments($"--{RevisionFlag} needs keys, as arguments or in --{FileFlag}");
        }
        catch (FormatException)
        {
            throw new CommandException(
                ExitCode.InvalidInput, $"{path} must have one key in base64 on each line. Nothing was imported");
        }
    }

    /// <summary>
    /// Looks for keys that exist neither at the revision nor now. Some are normal if an undo is repeated, or if the
    /// import was interrupted, so they fail the command only if there are no others or if one looks like a mistake.
    /// </summary>
    /// <returns>A warning, or null if there are none.</returns>
    /// <exception cref="CommandException">The arguments are probably not the keys of an import.</exception>
    public static async Task<string?> CheckKeysAsync(BulkKv kv, DesiredKeys past, long revision)
    {
        List<ByteString> unknown = [];
        IEnumerable<ByteString> absent = Enumerable.Range(0, past.Count).Where(past.IsDeletion).Select(past.KeyAt);
        foreach (ByteString[] batch in kv.Batches(absent, static key => key.Length))
        {
            var now = await kv.ReadAsync([.. batch.Select(static k => new RangeRequest { Key = k, KeysOnly = true })]);
            unknown.AddRange(batch.Where((_, i) => now[i] is null));
        }

        if (unknown.Count == 0)
        {
            return null;
        }

        ByteString? mistake = unknown.Find(static key => key.Span is [.., (byte)'/'] or [(byte)'-']
            || File.Exists(key.ToStringUtf8()));
        string problem = $"the key {ShellText.Quote((mistake ?? unknown[0]).Span)} exists neither at revision "
            + $"{revision} nor now";
        return mistake is null && unknown.Count < past.Count
            ? $"Warning: {problem}{(unknown.Count > 1 ? $", nor do {unknown.Count - 1} others" : "")}."
            : throw new CommandException(
                ExitCode.InvalidInput,
                $"{problem}. --{RevisionFlag} takes the keys that the import printed, and not its file or a prefix. "
                + "Nothing was undone");
    }

    /// <summary>Writes the keys to a file that only the user can read, and returns its path.</summary>
    private static string Save(IEnumerable<ByteString> keys)
    {
        string path = Path.GetTempFileName();
        File.WriteAllLines(path, keys.Select(static key => key.ToBase64()));
        return path;
    }
}
