using System.Text;
using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Host.Offline;

/// <summary>Which release of etcd a database is of.</summary>
internal static class FileRelease
{
    /// <summary>The storage version, else the version of the cluster; null: the database tells neither.</summary>
    internal static EtcdVersion? VersionOf(BoltReader reader)
    {
        foreach (byte[]? stored in (byte[]?[])[reader.Get(BucketId.Meta, BucketNames.StorageVersion), reader.Get(BucketId.Cluster, MembershipPaths.VersionKey)])
        {
            if (stored is not null && EtcdVersion.TryParse(Encoding.ASCII.GetString(stored), out EtcdVersion version))
            {
                return version;
            }
        }

        return null;
    }
}
