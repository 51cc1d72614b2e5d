namespace Netcd.Core.State.Leases;

/// <summary>
/// The lease operations that the MVCC store needs while it applies writes. Apply loop only, unless stated otherwise.
/// </summary>
internal interface ILeaseAttachments
{
    /// <summary>Returns whether a lease exists.</summary>
    bool Exists(long leaseId);

    /// <summary>Returns the ID of the lease that a key is attached to, or 0.</summary>
    long LeaseOf(ReadOnlySpan<byte> key);

    /// <summary>Attaches a key to an existing lease.</summary>
    void Attach(long leaseId, ReadOnlyMemory<byte> key);

    /// <summary>Detaches a key from a lease. It has no effect if the key is not attached to that lease.</summary>
    void Detach(long leaseId, ReadOnlySpan<byte> key);

    /// <summary>
    /// Enumerates all attached keys with their leases. This is thread-safe, but keys that change concurrently may be
    /// missed or returned twice.
    /// </summary>
    IEnumerable<(ReadOnlyMemory<byte> Key, long Lease)> Attachments();
}
