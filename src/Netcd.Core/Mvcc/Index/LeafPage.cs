using System.Runtime.InteropServices;

namespace Netcd.Core.Mvcc.Index;

/// <summary>The contents of a leaf in one array: <see cref="Heads"/>, <see cref="Starts"/>, <see cref="Body"/>.</summary>
internal readonly struct LeafPage
{
    /// <summary>Most keys. The pauses of full collections grow with the number of leaves, the cost of a search with their size.</summary>
    public const int MaxEntries = 128;

    private const int StartsAt = MaxEntries * sizeof(long);
    private const int BodyAt = StartsAt + ((MaxEntries + 1) * sizeof(int));

    private readonly byte[] _bytes;

    /// <summary>A page without keys.</summary>
    /// <param name="capacity">See <see cref="Capacity"/>.</param>
    /// <param name="isPinned">Whether it goes to the heap that the collector never compacts.</param>
    public LeafPage(int capacity, bool isPinned)
    {
        _bytes = GC.AllocateArray<byte>(BodyAt + capacity + StateCodec.MaxSize, isPinned);
        Heads.Fill(long.MaxValue);
    }

    /// <summary>Bytes of the body that may be used. Padding follows, so that a state can be read at any of them.</summary>
    public int Capacity => _bytes.Length - BodyAt - StateCodec.MaxSize;

    /// <summary>The <see cref="KeyHead"/> of each key without the prefix; <see cref="long.MaxValue"/> in free places.</summary>
    public Span<long> Heads => MemoryMarshal.Cast<byte, long>(_bytes.AsSpan(0, StartsAt));

    /// <summary>Where each entry starts in the body, and where the last one ends.</summary>
    public Span<int> Starts => MemoryMarshal.Cast<byte, int>(_bytes.AsSpan(StartsAt, BodyAt - StartsAt));

    /// <summary>The prefix of all keys, then an entry for each: its state and its tail.</summary>
    public Span<byte> Body => _bytes.AsSpan(BodyAt);

    /// <summary>Copies it to a page that is at least as large.</summary>
    public void CopyTo(LeafPage target) => _bytes.AsSpan().CopyTo(target._bytes);
}
