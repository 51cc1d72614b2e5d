using System.Buffers;

namespace Netcd.Primitives;

/// <summary>Allocates arrays that outlive garbage collections, such as Raft entries. Thread-safe.</summary>
/// <remarks>
/// The server keeps requests out of the large object heap, so collections would copy them while all threads wait. Large
/// arrays are therefore pinned. A heap near its limit is the exception, because free regions of the pinned heap count
/// against that limit.
/// </remarks>
internal static class RetainedBytes
{
    private const int MinPinnedLength = 128 << 10;
    private const long MinFreeBytes = 384 << 20;

    /// <summary>Returns a new array whose content is undefined.</summary>
    public static byte[] Allocate(int length) => length >= MinPinnedLength && HasRoom(GC.GetGCMemoryInfo())
        ? GC.AllocateUninitializedArray<byte>(length, pinned: true)
        : GC.AllocateUninitializedArray<byte>(length);

    /// <summary>Copies bytes into a new array.</summary>
    public static byte[] CopyOf(in ReadOnlySequence<byte> bytes)
    {
        byte[] copy = Allocate(checked((int)bytes.Length));
        bytes.CopyTo(copy);
        return copy;
    }

    private static bool HasRoom(GCMemoryInfo heap) =>
        heap.TotalAvailableMemoryBytes - heap.TotalCommittedBytes > MinFreeBytes;
}
