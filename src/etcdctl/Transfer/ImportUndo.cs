using System.Text.Unicode;
using Google.Protobuf;
using Netcd.Etcdctl.Output;

namespace Netcd.Etcdctl.Transfer;

/// <summary>
/// Builds the command that undoes an import, by importing an earlier revision. That also reverts what other clients
/// write in the meantime, so it covers only the narrowest prefixes that contain the planned writes.
/// </summary>
/// <param name="desired">The keys of the import.</param>
/// <param name="target">The prefix that the user has stated, or an empty one.</param>
/// <param name="complete">Adds the connection flags to the start of a command.</param>
internal sealed class ImportUndo(DesiredKeys desired, byte[] target, Func<string, string?> complete)
{
    private const int MaxPrefixes = 5;
    private const int MaxSingleDeletions = 10;

    /// <summary>Returns the advice, with the command on its last line.</summary>
    /// <param name="plan">The writes in key order, of which at least one replaces or deletes a key.</param>
    /// <param name="revision">A revision between the plan and the first write.</param>
    public string Describe(List<PlannedWrite> plan, long revision)
    {
        List<string> steps = [];
        List<PlannedWrite> left = [];
        foreach (PlannedWrite[] writes in ByDirectory(plan))
        {
            PlannedWrite[] created = Array.FindAll(writes, static write => write.ModRevision == 0);
            ReadOnlySpan<byte> prefix = SharedPrefix(KeyOf(writes[0]).Span, KeyOf(writes[^1]).Span);

            // --prune takes neither an empty prefix nor an empty export, and it keeps leased keys.
            bool restores = created.Length < writes.Length;
            bool prunes = restores && !prefix.IsEmpty && created.Any(static write => write.Lease == 0);
            left.AddRange(created.Where(write => !prunes || write.Lease != 0));
            if (restores)
            {
                string pruning = prunes ? $" --prune --prefix={KeyArgument.Quote(prefix)}" : "";
                steps.Add($"{complete("etcdctl export")} --rev {revision} {KeyArgument.Positional(prefix)} | "
                    + $"{complete("etcdctl import")} --overwrite{pruning} -");
            }
        }

        if (left.Count <= MaxSingleDeletions && !left.Exists(write => KeyOf(write).Span.Contains((byte)0)))
        {
            steps.AddRange(left.Select(w => $"{complete("etcdctl del")} {KeyArgument.Positional(KeyOf(w).Span)}"));
            left.Clear();
        }

        return (left.Count > 0 ? $"An undo does not delete the new {new KeySample(left.Select(KeyOf))}\n" : "")
            + $"Until revision {revision} is compacted, you can undo the import, and any later change of the exported "
            + $"keys, with:\n  {string.Join(" && ", steps)}";
    }

    private ByteString KeyOf(PlannedWrite write) => desired.KeyAt(write.Index);

    /// <summary>Without a stated prefix, the keys may have little in common, such as only the first slash.</summary>
    private PlannedWrite[][] ByDirectory(List<PlannedWrite> plan) =>
        target.Length == 0 && !plan.Select(DirectoryOf).Distinct().Skip(MaxPrefixes).Any()
            ? [.. plan.GroupBy(DirectoryOf).Select(static writes => writes.ToArray())]
            : [[.. plan]];

    private ByteString DirectoryOf(PlannedWrite write)
    {
        ByteString key = KeyOf(write);
        return key.Span[1..].IndexOf((byte)'/') is >= 0 and var i ? ByteString.CopyFrom(key.Span[..(i + 2)]) : key;
    }

    private ReadOnlySpan<byte> SharedPrefix(ReadOnlySpan<byte> first, ReadOnlySpan<byte> last)
    {
        ReadOnlySpan<byte> shared = first[..first.CommonPrefixLength(last)];
        shared = shared.IndexOf((byte)0) is >= 0 and var nul ? shared[..nul] : shared;

        // Two texts can differ in the middle of a character.
        while (shared.Length > target.Length && !Utf8.IsValid(shared) && Utf8.IsValid(first))
        {
            shared = shared[..^1];
        }

        return shared;
    }
}
