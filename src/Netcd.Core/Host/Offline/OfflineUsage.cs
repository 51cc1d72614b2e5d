using System.Runtime.InteropServices;
using Google.Protobuf;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Usage;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Sharing;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>Measures the keys in a snapshot or data directory by reading every record.</summary>
internal static class OfflineUsage
{
    /// <exception cref="OfflineException">The database is missing or damaged.</exception>
    public static UsageResponse Read(IDisk disk, string path, UsageRequest request, ILog log)
    {
        string file = disk.DirectoryExists(path) ? OfflineDatabase.PathIn(path) : path;
        using BoltDatabase database = OfflineDatabase.Open(disk, file, log);
        var keys = new Dictionary<ByteString, KeyUsage>();
        try
        {
            using ReadTransaction read = database.BeginRead();
            new BoltReader(read).ForEach(BucketId.Key, Add);
        }
        catch (InvalidDatabaseException e)
        {
            throw new OfflineException(e.Message);
        }

        var summary = new UsageSummary(request);
        var order = Comparer<ByteString>.Create(static (a, b) => a.Span.SequenceCompareTo(b.Span));
        foreach (ByteString key in keys.Keys.Order(order))
        {
            summary.Add(key.Span, keys[key]);
        }

        return summary.Finish(isEstimate: false);

        bool Add(ReadOnlySpan<byte> revision, ReadOnlySpan<byte> stored)
        {
            if (!RevisionKey.TryRead(revision, out _, out bool isTombstone)
                || !KeyValueView.TryParse(stored, out KeyValueView pair))
            {
                throw new OfflineException($"{file} has a record that is not a key-value pair");
            }

            if (pair.Key.StartsWith(request.Prefix.Span))
            {
                ref KeyUsage usage =
                    ref CollectionsMarshal.GetValueRefOrAddDefault(keys, ByteString.CopyFrom(pair.Key), out _);
                int size = pair.Key.Length + pair.Value.Length;
                usage = new KeyUsage(0, 0, usage.HistoryBytes + usage.LiveBytes, usage.Revisions + usage.Keys)
                    + (isTombstone ? new KeyUsage(0, 0, size, 1) : new KeyUsage(1, size));
            }

            return true;
        }
    }
}
