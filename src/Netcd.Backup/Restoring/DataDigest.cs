using System.IO.Hashing;
using Netcd.Core.State.Backend;

namespace Netcd.Backup.Restoring;

/// <summary>What a proof compares between a member and its restored backup.</summary>
/// <param name="Fingerprint">The fingerprint of the keys.</param>
/// <param name="Users">The hash of the stored users, passwords and roles.</param>
internal readonly record struct DataDigest(long Fingerprint, ulong Users)
{
    public static DataDigest Of(long fingerprint, IBackendReader database)
    {
        ulong sum = 0;
        foreach (BucketId bucket in (BucketId[])[BucketId.Auth, BucketId.AuthRoles, BucketId.AuthUsers])
        {
            database.ForEach(bucket, (key, value) =>
            {
                sum += XxHash3.HashToUInt64(value, (long)XxHash3.HashToUInt64(key, (long)bucket));
                return true;
            });
        }

        return new(fingerprint, sum);
    }
}
