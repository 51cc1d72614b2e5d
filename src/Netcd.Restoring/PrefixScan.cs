using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Restoring;

/// <summary>Reads the keys with a prefix at one revision, in pages that adapt to the size of the values.</summary>
/// <param name="kv">Makes the calls.</param>
/// <param name="prefix">The prefix, which is empty for all keys.</param>
/// <param name="revision">The revision, or 0 for the current one.</param>
internal sealed class PrefixScan(BulkKv kv, ByteString prefix, long revision = 0)
{
    private const int FirstPageKeys = 16;
    private const int MaxPageKeys = 1000;
    private const int PageBytes = 4 << 20;
    private const int MaxPagesInRange = 16;
    private const int MaxNarrowingBytes = 16;

    /// <summary>The revision that is read. Known after the first page.</summary>
    public long Revision { get; private set; } = revision;

    /// <summary>The number of keys. Known after the first page.</summary>
    public long Total { get; private set; }

    /// <summary>Returns at least one page. The keys are in order.</summary>
    /// <remarks>
    /// etcd counts all keys of a range for each page, which makes plain paging quadratic. A range with many pages is
    /// therefore narrowed to the prefix that the last page's keys share, and widened by a byte whenever it is done.
    /// </remarks>
    public async IAsyncEnumerable<IReadOnlyList<KeyValue>> PagesAsync(bool keysOnly)
    {
        var all = KeyRange.Prefix(prefix);
        var next = new RangeRequest { Key = all.Start, RangeEnd = all.End, KeysOnly = keysOnly, Limit = FirstPageKeys };
        ReadOnlyMemory<byte> narrowed = prefix.Memory;
        while (true)
        {
            RangeResponse page = await ReadAsync(next);
            Revision = Revision == 0 ? page.Header.Revision : Revision;
            Total = Math.Max(Total, page.Count);
            yield return page.Kvs;
            if (page.More)
            {
                ByteString last = page.Kvs[^1].Key;
                next.Key = ByteString.CopyFrom([.. last.Span, 0]);
                if (page.Count > MaxPagesInRange * MaxPageKeys)
                {
                    int shared = last.Span.CommonPrefixLength(page.Kvs[0].Key.Span);
                    narrowed = last.Memory[..Math.Min(shared, narrowed.Length + MaxNarrowingBytes)];
                }

                long fitting = next.Limit * PageBytes / page.CalculateSize();
                next.Limit = Math.Clamp(fitting, 1, Math.Min(4 * next.Limit, MaxPageKeys));
            }
            else if (next.RangeEnd == all.End.Bytes)
            {
                yield break;
            }
            else
            {
                // Trailing 0xff bytes do not affect the end of a prefix.
                next.Key = next.RangeEnd;
                narrowed = narrowed.TrimEnd(byte.MaxValue)[..^1];
            }

            next.RangeEnd = KeyRange.PrefixEnd(narrowed);
        }
    }

    private async Task<RangeResponse> ReadAsync(RangeRequest next)
    {
        while (true)
        {
            try
            {
                return await kv.GetAsync(new RangeRequest(next) { Revision = Revision });
            }
            catch (RpcException e) when (next.Limit > 1 && BulkKv.IsTooLarge(e))
            {
                next.Limit = Math.Max(1, next.Limit / 8);
            }
        }
    }
}
