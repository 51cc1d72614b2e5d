using System.Buffers;
using System.ComponentModel;

namespace Netcd.Primitives;

/// <summary>Allocates arrays that outlive garbage collections, such as Raft entries. Thread-safe.</summary>
/// <remarks>
/// The server keeps requests out of the large object heap, so collections would copy them while all threads wait. Large
/// arrays are therefore pinned. A small heap is the exception, because free regions of the pinned heap count against
/// its limit.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RetainedBytes
{
    private const int MinPinnedLength = 128 << 10;
    private const long MinHeapBytes = 640 << 20;

    private static readonly bool HasRoom = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >= MinHeapBytes;

    /// <summary>Returns a new array whose content is undefined.</summary>
    public static byte[] Allocate(int length) => length >= MinPinnedLength && HasRoom
        ? GC.AllocateUninitializedArray<byte>(length, pinned: true)
        : GC.AllocateUninitializedArray<byte>(length);

    /// <summary>Copies bytes into a new array.</summary>
    public static byte[] CopyOf(in ReadOnlySequence<byte> bytes)
    {
        byte[] copy = Allocate(checked((int)bytes.Length));
        bytes.CopyTo(copy);
        return copy;
    }
}
