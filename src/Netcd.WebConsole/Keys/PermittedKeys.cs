using System.Text;
using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Checks;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.WebConsole.Answers;

namespace Netcd.WebConsole.Keys;

/// <summary>Lists a level of the key tree. If the user may read only parts of the level, it lists those.</summary>
/// <param name="reader">Makes the calls.</param>
/// <param name="access">The user's permissions.</param>
internal sealed class PermittedKeys(KeyReader reader, KeyAccess access)
{
    private const int MostParts = 100;

    /// <summary>A range that is no prefix has no folder in the tree, so its first keys are listed instead.</summary>
    private const int MaxKeysOfRange = 200;

    /// <summary>Reads a page of a level.</summary>
    /// <exception cref="Rpc.RpcException">The member does not respond, or the user may read no such key.</exception>
    public async Task<LevelAnswer> ReadAsync(
        ByteString prefix, ByteString separator, ByteString after, int limit, CancellationToken cancellation)
    {
        IReadOnlyList<KeyRange> ranges = access.RangesOf(prefix);
        if (ranges.SequenceEqual([KeyRange.Prefix(prefix)]))
        {
            return await new LevelReader(reader, prefix, separator).ReadAsync(after, limit, cancellation);
        }

        KeyRange[] folders =
        [
            .. access.Grants.Where(g => g == KeyRange.Prefix(g.Start) && g.Start.Bytes.Span.StartsWith(prefix.Span)),
        ];
        var entries = new List<LevelEntry>();
        bool IsListed(ByteString key) => entries.Exists(entry => entry.IsPrefix && key.Span.StartsWith(entry.Key));
        string NameOf(ByteString key) => Encoding.UTF8.GetString(key.Span[prefix.Length..]);
        foreach (KeyRange folder in folders.Take(MostParts).Where(folder => !IsListed(folder.Start)))
        {
            var count = new RangeRequest { Key = folder.Start, RangeEnd = folder.End, CountOnly = true };
            long keys = (await reader.GetAsync(count, cancellation)).Count;
            entries.Add(new LevelEntry(NameOf(folder.Start), count.Key.ToByteArray(), true) { Count = keys });
        }

        (long revision, long total) = (0, 0);
        foreach (KeyRange range in ranges.Take(MostParts))
        {
            RangeResponse found = await reader.GetAsync(
                new RangeRequest { Key = range.Start, RangeEnd = range.End, KeysOnly = true, Limit = MaxKeysOfRange },
                cancellation);
            (revision, total) = (found.Header.Revision, total + found.Count);
            foreach (KeyValue pair in found.Kvs.Where(pair => !IsListed(pair.Key)))
            {
                entries.Add(new LevelEntry(NameOf(pair.Key), pair.Key.ToByteArray(), false)
                {
                    ModRevision = pair.ModRevision,
                    Version = pair.Version,
                    Lease = LeaseIds.ToText(pair.Lease),
                });
            }
        }

        entries.Sort(static (a, b) => a.Key.AsSpan().SequenceCompareTo(b.Key));
        bool isComplete = ranges.Count <= MostParts && entries.Sum(static e => e.IsPrefix ? e.Count : 1) >= total;
        return new LevelAnswer(revision, total, entries, null) { IsLocal = reader.IsLocal, IsComplete = isComplete };
    }
}
