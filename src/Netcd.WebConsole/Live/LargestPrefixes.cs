using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Sharing;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Keys;
using Netcd.WebConsole.Sessions;

namespace Netcd.WebConsole.Live;

/// <summary>Estimates which beginnings of keys take the most space: numbers of keys are exact, sizes are those of a few of them.</summary>
internal static class LargestPrefixes
{
    private const int MostPrefixes = 20;
    private const int SampleSize = 5;
    private const int DeepestCommonPart = 5;

    private static readonly ByteString Separator = ByteString.CopyFromUtf8("/");

    /// <summary>Returns the largest entries below a prefix that the user may read.</summary>
    /// <exception cref="RpcException">The member does not respond, or the user may read no such key.</exception>
    public static async Task<LargestListAnswer> FindAsync(
        Viewer viewer, ByteString prefix, CancellationToken cancellation)
    {
        if (await viewer.Client.UsageAsync(prefix, MostPrefixes, cancellation).IfOfferedAsync() is not { } usage)
        {
            return await EstimateAsync(viewer, prefix, cancellation);
        }

        bool isLocal = (await viewer.Client.Maintenance.StatusAsync(cancellation)).Leader == 0;
        return new LargestListAnswer([.. usage.Entries.Select(Of)], isLocal)
        {
            MostHistory = [.. usage.MostHistory.Select(Of)],
            IsEstimate = usage.IsEstimate,
            Omitted = usage.Omitted,
            Quotas = [.. usage.Quotas.Select(static use => new QuotaAnswer(use))],
            Leases = [.. usage.Leases.Select(static count => new LeaseCountAnswer(count))],
        };
    }

    private static LargestAnswer Of(UsageEntry entry) =>
        new(entry.Name.ToByteArray(), entry.Keys, entry.LiveBytes, entry.IsPrefix)
        {
            HistoryBytes = entry.HistoryBytes,
            Revisions = entry.Revisions,
        };

    /// <summary>Works with etcd, which cannot report history.</summary>
    private static async Task<LargestListAnswer> EstimateAsync(
        Viewer viewer, ByteString prefix, CancellationToken cancellation)
    {
        var reader = new KeyReader(viewer.Client);
        var keys = new PermittedKeys(reader, await viewer.Access.ReadAsync(cancellation));

        // Where all keys begin alike, as in Kubernetes, the level below tells more.
        LevelAnswer level = await keys.ReadAsync(prefix, Separator, ByteString.Empty, 200, cancellation);
        for (int depth = 0; depth < DeepestCommonPart && level.Entries is [{ IsPrefix: true } only]; depth++)
        {
            level = await keys.ReadAsync(ByteString.CopyFrom(only.Key), Separator, ByteString.Empty, 200, cancellation);
        }

        var found = new List<LargestAnswer>();
        foreach (LevelEntry entry in level.Entries.OrderByDescending(static entry => entry.Count ?? 1).Take(MostPrefixes))
        {
            KeyRange range = entry.IsPrefix ? KeyRange.Prefix(entry.Key) : KeyRange.One(entry.Key);
            RangeResponse some = await viewer.Client.Kv.GetAsync(
                new RangeRequest { Key = range.Start, RangeEnd = range.End, Limit = SampleSize, Serializable = true },
                cancellation);
            if (some.Kvs.Count > 0)
            {
                double average = some.Kvs.Average(static pair => pair.Key.Length + pair.Value.Length);
                found.Add(new LargestAnswer(entry.Key, some.Count, (long)(average * some.Count), entry.IsPrefix));
            }
        }

        return new LargestListAnswer([.. found.OrderByDescending(static entry => entry.Bytes)], reader.IsLocal);
    }
}
