using Netcd.Core.State.Leases;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>An allocation-free fast path for the common transaction that puts a few different keys.</summary>
internal static class DistinctPuts
{
    private const int MaxOperations = 128;
    private const int Slots = 2 * MaxOperations;

    /// <summary>
    /// Returns true if the operations are only ranges and puts, and the keys of the puts certainly differ.
    /// </summary>
    /// <param name="count">Number of operations.</param>
    /// <param name="operations">The operations.</param>
    /// <returns>
    /// False if this is uncertain, in which case <see cref="TxnWriteConflicts"/> must compare the keys.
    /// </returns>
    public static bool Hold(int count, RequestOpEnumerator operations)
    {
        if (count > MaxOperations)
        {
            return false;
        }

        Span<int> hashes = stackalloc int[Slots];
        foreach (var operation in operations)
        {
            if (operation.Kind is not (RequestOpKind.Put or RequestOpKind.Range)
                || (operation.Kind == RequestOpKind.Put && !TryAdd(hashes, operation.Put.Key)))
            {
                return false;
            }
        }

        return true;
    }

    private static bool TryAdd(Span<int> hashes, ReadOnlySpan<byte> key)
    {
        // Zero marks a free slot.
        int hash = KeyComparer.Instance.GetHashCode(key) | 1;
        int slot = (hash >>> 1) % Slots;
        while (hashes[slot] != 0)
        {
            if (hashes[slot] == hash)
            {
                return false;
            }

            slot = (slot + 1) % Slots;
        }

        hashes[slot] = hash;
        return true;
    }
}
