using Netcd.Core.State.Backend;
using Netcd.Protocol.Codec;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>Recognizes the database of a Kubernetes API server, which may have any <c>--etcd-prefix</c>.</summary>
internal static class KubernetesData
{
    /// <summary>Returns whether a file has such keys. A damaged one is left for the restore to report.</summary>
    public static bool IsIn(IDisk disk, string path)
    {
        bool isFound = false;
        try
        {
            using var database = BoltDatabase.Open(disk, path, new BoltOptions { ReadOnly = true }, NullLog.Instance);
            using ReadTransaction read = database.BeginRead();
            new BoltReader(read).ForEach(BucketId.Key, (_, stored) => !(isFound = IsWrittenByApiServer(stored)));
            return isFound;
        }
        catch (InvalidDatabaseException)
        {
            return false;
        }
    }

    private static bool IsWrittenByApiServer(ReadOnlySpan<byte> stored) =>
        KeyValueView.TryParse(stored, out KeyValueView pair)
        && (pair.Key.StartsWith("/registry/"u8) || pair.Key.StartsWith("/kubernetes.io/"u8)
            || pair.Value.StartsWith("k8s\0"u8) || pair.Value.StartsWith("k8s:enc:"u8));
}
