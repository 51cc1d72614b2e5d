using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Backend;

/// <summary>The record in bucket <c>meta</c> that exists while entries are applied as in netcd 0.4.</summary>
internal static class LegacyRulesRecord
{
    private static ReadOnlySpan<byte> Key => "netcdLegacyRules"u8;

    /// <summary>Returns whether the database has the record.</summary>
    public static bool Exists(IBackendReader backend) => backend.Get(BucketId.Meta, Key) is not null;

    /// <summary>Adds or removes the record.</summary>
    public static void Write(IBackendWriter backend, bool exists)
    {
        if (exists)
        {
            backend.Put(BucketId.Meta, Key, [1]);
        }
        else
        {
            backend.Delete(BucketId.Meta, Key);
        }
    }

    /// <summary>
    /// Corrects the record in a database that comes from netcd 0.4 or etcd, which do not maintain it. This must be part
    /// of the first commit, because that commit erases the trace of the previous writer.
    /// </summary>
    public static void Adopt(BoltDatabase database, WriteTransaction first)
    {
        WriteBucket meta = first.GetOrCreateBucket(BucketNames.Of(BucketId.Meta));
        if (database.IsOfLegacyRelease)
        {
            meta.Put(Key, [1]);
        }
        else if (!database.IsSealed && meta.TryGet(Key, out _))
        {
            meta.Delete(Key);
        }
    }
}
