using Google.Protobuf;

namespace Netcd.Restoring;

/// <summary>The last deletion of a key.</summary>
/// <param name="Key">The key.</param>
/// <param name="Revision">The revision of the deletion.</param>
/// <param name="Size">The length of the deleted value.</param>
/// <param name="Lease">The lease that the key had, or 0.</param>
/// <param name="State">Whether the key can be restored.</param>
internal sealed record Tombstone(ByteString Key, long Revision, int Size, long Lease, TombstoneState State);

/// <summary>Whether a deleted key can be restored.</summary>
internal enum TombstoneState
{
    Restorable,

    /// <summary>The key exists again.</summary>
    Exists,

    /// <summary>The <see cref="LeaseRule"/> skips the key by default.</summary>
    Expired,

    /// <summary>The deletion is still known, but the value is not.</summary>
    Compacted,
}
