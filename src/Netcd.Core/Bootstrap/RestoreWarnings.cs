using Netcd.Core.State.Backend;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Warns of settings that a restore accepts, but that probably do not fit the data.</summary>
internal static class RestoreWarnings
{
    private const int MaxRecords = 1000;

    /// <summary>Inspects a database that still has the members of its old cluster.</summary>
    public static void Write(WriteTransaction database, bool hasDefaultPeerUrl, bool bumpsRevision, ILog log)
    {
        BoltCursor? members = Open(database, BucketId.Members);
        if (hasDefaultPeerUrl && members is not null && members.First() && members.Next())
        {
            log.Warn(
                "the data comes from a cluster of several members, but is restored as a single member at "
                + "localhost:2380. Members that are restored in this way form separate clusters, whatever settings "
                + "they start with. For one cluster, restore each member again with its --name and "
                + "--initial-advertise-peer-urls, and with the same --initial-cluster");
        }

        if (!bumpsRevision && Open(database, BucketId.Key) is { } records && HasKubernetesKeys(records))
        {
            log.Warn(
                "the data belongs to Kubernetes, whose caches keep showing the state from before the restore if "
                + "revisions are reused. Restore again with --bump-revision 1000000000 --mark-compacted");
        }
    }

    private static BoltCursor? Open(WriteTransaction database, BucketId id) =>
        database.TryGetBucket(BucketNames.Of(id), out WriteBucket? bucket) ? bucket.OpenCursor() : null;

    // Kubernetes renews its leases every few seconds, so it is among the latest writers.
    private static bool HasKubernetesKeys(BoltCursor records)
    {
        for (int i = 0; i < MaxRecords && (i == 0 ? records.Last() : records.Prev()); i++)
        {
            // A record begins with the tag and the length of its key.
            if (records.Value is [0x0a, < 0x80, .. var key]
                && (key.StartsWith("/registry/"u8) || key.StartsWith("/kubernetes.io/"u8)))
            {
                return true;
            }
        }

        return false;
    }
}
