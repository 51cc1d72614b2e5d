using Google.Protobuf;

namespace Netcd.Restoring;

/// <summary>A write that takes effect only if its key has not changed since it was read.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The new value, or null to delete the key.</param>
/// <param name="Lease">The lease to attach the key to, or 0.</param>
/// <param name="ModRevision">The revision that the key must still have, or 0 if it must not exist.</param>
internal sealed record GuardedWrite(ByteString Key, ByteString? Value, long Lease, long ModRevision);
