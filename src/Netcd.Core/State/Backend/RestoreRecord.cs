using static System.Buffers.Binary.BinaryPrimitives;

namespace Netcd.Core.State.Backend;

/// <summary>The record in bucket <c>meta</c> of a cluster that has ever continued from old data.</summary>
/// <param name="Revision">The revision to which the history was last raised, or 0.</param>
/// <param name="MustPass">The revision that the cluster must still pass before it serves, or 0.</param>
internal readonly record struct RestoreRecord(long Revision, long MustPass = 0)
{
    private const int NumbersLength = 2 * sizeof(long);

    /// <summary>
    /// Whether all members are known to store the same password hashes, because they began with one database and none
    /// of them can have run etcd 3.4 since. That version gives each member its own salt.
    /// </summary>
    public bool HasEqualHashes { get; init; }

    private static ReadOnlySpan<byte> Key => "netcdRestore"u8;

    /// <summary>Returns the record, or null if there is none.</summary>
    public static RestoreRecord? Read(IBackendReader backend) =>
        backend.Get(BucketId.Meta, Key) is { Length: >= NumbersLength } stored
            ? new(ReadInt64BigEndian(stored), ReadInt64BigEndian(stored.AsSpan(sizeof(long))))
            {
                HasEqualHashes = stored.AsSpan(NumbersLength) is [1, ..],
            }
            : null;

    /// <summary>Adds or replaces the record.</summary>
    public void Write(IBackendWriter backend)
    {
        Span<byte> stored = stackalloc byte[NumbersLength + 1];
        WriteInt64BigEndian(stored, Revision);
        WriteInt64BigEndian(stored[sizeof(long)..], MustPass);
        stored[NumbersLength] = 1;

        // Without the flag, the record has the same bytes as at a member of netcd 0.10.
        backend.Put(BucketId.Meta, Key, HasEqualHashes ? stored : stored[..NumbersLength]);
    }
}
