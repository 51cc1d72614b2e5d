using Netcd.Core.State.Auth;
using Netcd.Core.State.Backend;

namespace Netcd.Backup.Restoring;

/// <summary>What a proof compares between a member and its restored backup.</summary>
/// <param name="Fingerprint">The fingerprint of the keys.</param>
/// <param name="Users">The hash of the stored users, passwords and roles.</param>
internal readonly record struct DataDigest(long Fingerprint, ulong Users)
{
    public static DataDigest Of(long fingerprint, IBackendReader database) =>
        new(fingerprint, AccessDigest.OfRecords(database));
}
