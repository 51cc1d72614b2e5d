namespace Netcd.Core.State.Leases;

/// <summary>
/// A key that is attached to a lease. <see cref="Slot"/> is its position in the lease's list, so that it can be
/// detached in constant time.
/// </summary>
internal sealed class LeasedKey(ReadOnlyMemory<byte> key, Lease lease)
{
    public ReadOnlyMemory<byte> Key { get; } = key;

    public Lease Lease { get; } = lease;

    public int Slot { get; set; }
}
