using static System.Buffers.Binary.BinaryPrimitives;

namespace Netcd.Core.State.Backend;

/// <summary>The record in bucket <c>meta</c> of a cluster that has ever continued from old data.</summary>
/// <param name="Revision">The revision to which the history was last raised, or 0.</param>
/// <param name="MustPass">The revision that the cluster must still pass before it serves, or 0.</param>
internal readonly record struct RestoreRecord(long Revision, long MustPass = 0)
{
    private const int Length = 2 * sizeof(long);

    private static ReadOnlySpan<byte> Key => "netcdRestore"u8;

    /// <summary>Returns the record, or null if there is none.</summary>
    public static RestoreRecord? Read(IBackendReader backend) =>
        backend.Get(BucketId.Meta, Key) is { Length: >= Length } stored
            ? new(ReadInt64BigEndian(stored), ReadInt64BigEndian(stored.AsSpan(sizeof(long))))
            : null;

    /// <summary>Adds or replaces the record.</summary>
    public void Write(IBackendWriter backend)
    {
        Span<byte> stored = stackalloc byte[Length];
        WriteInt64BigEndian(stored, Revision);
        WriteInt64BigEndian(stored[sizeof(long)..], MustPass);
        backend.Put(BucketId.Meta, Key, stored);
    }
}
