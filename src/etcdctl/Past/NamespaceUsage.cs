using Google.Protobuf;
using Netcd.Client;
using Netcd.Diagnosis.Sharing;
using Netcd.Protocol.Sharing;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Past;

/// <summary>Measures a namespace, with one entry for each of its resources.</summary>
internal sealed class NamespaceUsage(EtcdClient client, KeySelection selection, KubernetesNamespace space)
{
    private const int MaxEntries = 1000;
    private const int HistoryKeys = 10;

    public async Task<UsageResponse> MeasureAsync(int limit)
    {
        List<UsageResponse> parts = [];
        foreach (ByteString directory in await FindResourcesAsync(selection.Key).Distinct().ToListAsync())
        {
            bool isOwn = space.Key.Span.StartsWith(directory.Span);
            ByteString prefix = isOwn ? space.Key : space.PrefixIn(directory.Span);
            prefix = selection.Key.Span.StartsWith(prefix.Span) ? selection.Key : prefix;
            if (selection.Contains(prefix.Span))
            {
                UsageResponse part = await client.UsageAsync(prefix, isOwn ? MaxEntries : 1);

                // The prefix also matches the namespaces whose names begin with this one.
                part.Total = isOwn ? part.Entries.FirstOrDefault(entry => entry.Name == space.Key) : part.Total;
                parts.Add(part);
            }
        }

        UsageEntry[] entries =
        [
            .. parts.Select(static part => part.Total).Where(static entry => entry?.Keys + entry?.Revisions > 0)
                .OrderByDescending(static entry => entry.LiveBytes + entry.HistoryBytes),
        ];
        return new UsageResponse
        {
            Total = new()
            {
                Name = selection.Key,
                IsPrefix = true,
                Keys = entries.Sum(static entry => entry.Keys),
                LiveBytes = entries.Sum(static entry => entry.LiveBytes),
                HistoryBytes = entries.Sum(static entry => entry.HistoryBytes),
                Revisions = entries.Sum(static entry => entry.Revisions),
            },
            Entries = { entries.Take(limit) },
            MostHistory =
            {
                parts.SelectMany(static part => part.MostHistory).Where(entry => space.Contains(entry.Name.Span))
                    .OrderByDescending(static entry => entry.HistoryBytes).Take(HistoryKeys),
            },
            Omitted = Math.Max(0, entries.Length - limit),
            IsEstimate = parts.Exists(static part => part.IsEstimate),
        };
    }

    /// <summary>Unlike a range of keys, the usage also shows the resources of which only history is left.</summary>
    private async IAsyncEnumerable<ByteString> FindResourcesAsync(ByteString prefix)
    {
        foreach (UsageEntry entry in (await client.UsageAsync(prefix, MaxEntries)).Entries)
        {
            var directory = ByteString.CopyFrom(space.DirectoryOf(entry.Name.Span));
            if (!directory.IsEmpty)
            {
                yield return directory;
            }
            else if (entry.IsPrefix && entry.Name != prefix)
            {
                await foreach (ByteString below in FindResourcesAsync(entry.Name))
                {
                    yield return below;
                }
            }
        }
    }
}
