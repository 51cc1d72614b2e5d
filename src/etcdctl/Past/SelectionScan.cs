using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Past;

/// <summary>Reads the keys of a prefix or a namespace from the cluster, at one revision and in key order.</summary>
/// <param name="kv">Makes the calls.</param>
/// <param name="selection">The keys.</param>
/// <param name="revision">The revision, or 0 for the current one.</param>
internal sealed class SelectionScan(BulkKv kv, KeySelection selection, long revision = 0)
{
    /// <summary>The revision that is read. Known after the first key.</summary>
    public long Revision { get; private set; } = revision;

    /// <summary>The number of keys, or 0 if it is not known.</summary>
    public long Total { get; private set; }

    public IAsyncEnumerable<KeyValue> ReadAsync() => selection.Only is { } keys ? ReadKeysAsync(keys)
        : selection.Namespace is { } space ? ReadNamespaceAsync(space).Where(pair => selection.Contains(pair.Key.Span))
        : ReadPrefixAsync(selection.Key);

    private async IAsyncEnumerable<KeyValue> ReadKeysAsync(IEnumerable<ByteString> keys)
    {
        foreach (ByteString key in keys.Order(KeySelection.KeyOrder))
        {
            if (await FirstAsync(key, ByteString.Empty) is { } pair)
            {
                yield return pair;
            }
        }
    }

    private async IAsyncEnumerable<KeyValue> ReadPrefixAsync(ByteString prefix)
    {
        var scan = new PrefixScan(kv, prefix, Revision);
        await foreach (IReadOnlyList<KeyValue> page in scan.PagesAsync(keysOnly: false))
        {
            (Revision, Total) = (scan.Revision, selection.Namespace is null ? scan.Total : 0);
            foreach (KeyValue pair in page)
            {
                yield return pair;
            }
        }
    }

    /// <summary>Jumps from one resource to the next, so that the other namespaces are not read.</summary>
    private async IAsyncEnumerable<KeyValue> ReadNamespaceAsync(KubernetesNamespace space)
    {
        KeyRange all = selection.Range;
        for (ByteString next = all.Start; await FirstAsync(next, all.End) is { Key: var key };)
        {
            var directory = ByteString.CopyFrom(space.DirectoryOf(key.Span));
            next = directory.IsEmpty ? ByteString.CopyFrom([.. key.Span, 0]) : KeyRange.PrefixEnd(directory);
            if (directory.IsEmpty)
            {
                continue;
            }

            if (space.Key.Span.StartsWith(directory.Span) && await FirstAsync(space.Key, ByteString.Empty) is { } own)
            {
                yield return own;
            }

            await foreach (KeyValue pair in ReadPrefixAsync(space.PrefixIn(directory.Span)))
            {
                yield return pair;
            }
        }
    }

    private async Task<KeyValue?> FirstAsync(ByteString start, ByteString end)
    {
        if (!end.IsEmpty && start.Span.SequenceCompareTo(end.Span) >= 0)
        {
            return null;
        }

        RangeResponse found = await kv.GetAsync(
            new() { Key = start, RangeEnd = end, Limit = 1, KeysOnly = !end.IsEmpty, Revision = Revision });
        Revision = Revision == 0 ? found.Header.Revision : Revision;
        return found.Kvs.FirstOrDefault();
    }
}
