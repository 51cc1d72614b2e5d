using System.Runtime.InteropServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>The contents of a leaf in one array: <see cref="Heads"/>, <see cref="Starts"/>, <see cref="Body"/>.</summary>
internal readonly struct LeafPage
{
    /// <summary>
    /// The maximum number of keys. This is a trade-off: smaller leaves mean more objects and longer GC pauses, and
    /// larger leaves mean slower searches.
    /// </summary>
    public const int MaxEntries = 128;

    private const int StartsAt = MaxEntries * sizeof(long);
    private const int BodyAt = StartsAt + ((MaxEntries + 1) * sizeof(int));

    private readonly byte[] _bytes;

    /// <summary>Creates an empty page.</summary>
    /// <param name="capacity">See <see cref="Capacity"/>.</param>
    /// <param name="isPinned">Whether to allocate it on the pinned heap, which the GC never compacts.</param>
    public LeafPage(int capacity, bool isPinned) =>
        _bytes = GC.AllocateArray<byte>(BodyAt + capacity + StateCodec.MaxSize, isPinned);

    /// <summary>
    /// The usable bytes of the body. Padding follows, so that reading a state at any offset stays within the array.
    /// </summary>
    public int Capacity => _bytes.Length - BodyAt - StateCodec.MaxSize;

    /// <summary>The <see cref="KeyHead"/> of each key without the prefix.</summary>
    public Span<long> Heads => MemoryMarshal.Cast<byte, long>(_bytes.AsSpan(0, StartsAt));

    /// <summary>Where each entry starts in the body, and where the last one ends.</summary>
    public Span<int> Starts => MemoryMarshal.Cast<byte, int>(_bytes.AsSpan(StartsAt, BodyAt - StartsAt));

    /// <summary>The common prefix of all keys, followed by the state and tail of each key.</summary>
    public Span<byte> Body => _bytes.AsSpan(BodyAt);

    /// <summary>Copies it to a page that is at least as large.</summary>
    public void CopyTo(LeafPage target) => _bytes.AsSpan().CopyTo(target._bytes);
}
