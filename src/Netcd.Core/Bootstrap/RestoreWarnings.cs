using Netcd.Core.State.Backend;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Warns of settings that a restore accepts, but that probably do not fit the data.</summary>
internal static class RestoreWarnings
{
    /// <summary>Inspects a database that still has the members of its old cluster.</summary>
    public static void Write(WriteTransaction database, bool hasDefaultPeerUrl, ILog log)
    {
        if (hasDefaultPeerUrl && database.TryGetBucket(BucketNames.Of(BucketId.Members), out WriteBucket? bucket)
            && bucket.OpenCursor() is var members && members.First() && members.Next())
        {
            log.Warn(
                "the data comes from a cluster of several members, but is restored as a single member at "
                + "localhost:2380. Members that are restored in this way form separate clusters, of which only one "
                + "starts. For one cluster, restore each member again with its --name and "
                + "--initial-advertise-peer-urls, and with the same --initial-cluster");
        }
    }
}
