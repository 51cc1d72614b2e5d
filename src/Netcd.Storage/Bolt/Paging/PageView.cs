using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Netcd.Storage.Bolt.Paging;

/// <summary>
/// A leaf or branch page, read in place. Every offset read from the page is bounds-checked, so a damaged file causes an
/// <see cref="InvalidDatabaseException"/> instead of a read outside the page.
/// </summary>
internal readonly ref struct PageView
{
    private readonly ReadOnlySpan<byte> _bytes;

    /// <summary>Checks the header of a page.</summary>
    /// <param name="bytes">The page with its overflow pages.</param>
    /// <param name="offset">Position of the page in the file.</param>
    /// <param name="id">The ID that the header must contain: the page number, or 0 for an inline page.</param>
    public PageView(ReadOnlySpan<byte> bytes, long offset, ulong id)
    {
        ushort flags = BinaryPrimitives.ReadUInt16LittleEndian(bytes[8..]);
        Count = BinaryPrimitives.ReadUInt16LittleEndian(bytes[10..]);
        IsLeaf = flags == PageLayout.LeafFlag;
        _bytes = bytes;
        Offset = offset;
        if (BinaryPrimitives.ReadUInt64LittleEndian(bytes) != id
            || (!IsLeaf && (flags != PageLayout.BranchFlag || Count == 0))
            || PageLayout.HeaderSize + (Count * PageLayout.ElementSize) > bytes.Length)
        {
            throw BadHeader(bytes, id);
        }
    }

    /// <summary>A page whose header was checked before.</summary>
    public PageView(ReadOnlySpan<byte> bytes, long offset, int count, bool isLeaf)
    {
        _bytes = bytes;
        Offset = offset;
        Count = count;
        IsLeaf = isLeaf;
    }

    /// <summary>Position of the page in the file.</summary>
    public long Offset { get; }

    /// <summary>Bytes of the page with its overflow pages.</summary>
    public int Length => _bytes.Length;

    public int Count { get; }

    public bool IsLeaf { get; }

    /// <summary>The ID in the page header, which is 0 for an inline page.</summary>
    public ulong Id => BinaryPrimitives.ReadUInt64LittleEndian(_bytes);

    /// <summary>The number of pages that it occupies, including overflow pages.</summary>
    public uint Pages => BinaryPrimitives.ReadUInt32LittleEndian(_bytes[12..]) + 1;

    /// <summary>Returns whether a page is a valid leaf that leads to no other page, by overflow or a bucket.</summary>
    public static bool IsSingleLeaf(ReadOnlySpan<byte> page, ulong id)
    {
        int count = BinaryPrimitives.ReadUInt16LittleEndian(page[10..]);
        bool isSingle = BinaryPrimitives.ReadUInt64LittleEndian(page) == id
            && BinaryPrimitives.ReadUInt16LittleEndian(page[8..]) == PageLayout.LeafFlag
            && PageLayout.HeaderSize + (count * PageLayout.ElementSize) <= page.Length
            && BinaryPrimitives.ReadUInt32LittleEndian(page[12..]) == 0;
        var leaf = new PageView(page, 0, count, isLeaf: true);
        for (int i = 0; i < count && isSingle; i++)
        {
            isSingle = (leaf.Flags(i) & PageLayout.BucketFlag) == 0;
        }

        return isSingle;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> Key(int index)
    {
        int at = PageLayout.HeaderSize + (index * PageLayout.ElementSize);
        ReadOnlySpan<byte> element = Element(at, index);
        int field = IsLeaf ? 4 : 0;
        uint position = BinaryPrimitives.ReadUInt32LittleEndian(element[field..]);
        uint size = BinaryPrimitives.ReadUInt32LittleEndian(element[(field + 4)..]);
        ulong start = (uint)at + (ulong)position;
        return start + size <= (uint)_bytes.Length
            ? MemoryMarshal.CreateReadOnlySpan(ref Unsafe.Add(ref MemoryMarshal.GetReference(_bytes), (nint)start), (int)size)
            : throw BadElement(index);
    }

    /// <summary>
    /// Returns the file position of an element's key and value, or the child page of a branch element.
    /// </summary>
    public Entry Entry(int index)
    {
        int at = PageLayout.HeaderSize + (index * PageLayout.ElementSize);
        ReadOnlySpan<byte> element = Element(at, index);
        uint first = BinaryPrimitives.ReadUInt32LittleEndian(element);
        uint second = BinaryPrimitives.ReadUInt32LittleEndian(element[4..]);
        if (!IsLeaf)
        {
            CheckInside(index, at, first, second);
            return new Entry { At = Offset + at + first, KeySize = (int)second, Child = BinaryPrimitives.ReadUInt64LittleEndian(element[8..]) };
        }

        uint keySize = BinaryPrimitives.ReadUInt32LittleEndian(element[8..]);
        uint valueSize = BinaryPrimitives.ReadUInt32LittleEndian(element[12..]);
        CheckInside(index, at, second, (long)keySize + valueSize);
        return new Entry { At = Offset + at + second, KeySize = (int)keySize, ValueSize = (int)valueSize, Flags = first };
    }

    /// <summary>Locates the value of a leaf element, unless it has another key or is a bucket.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryLocate(int index, scoped ReadOnlySpan<byte> key, out long offset, out int length)
    {
        int at = PageLayout.HeaderSize + (index * PageLayout.ElementSize);
        ReadOnlySpan<byte> element = Element(at, index);
        uint position = BinaryPrimitives.ReadUInt32LittleEndian(element[4..]);
        uint keySize = BinaryPrimitives.ReadUInt32LittleEndian(element[8..]);
        uint valueSize = BinaryPrimitives.ReadUInt32LittleEndian(element[12..]);
        CheckInside(index, at, position, (long)keySize + valueSize);
        (offset, length) = (Offset + at + position + keySize, (int)valueSize);
        return (BinaryPrimitives.ReadUInt32LittleEndian(element) & PageLayout.BucketFlag) == 0
            && _bytes.Slice(at + (int)position, (int)keySize).SequenceEqual(key);
    }

    /// <summary>Value of a leaf element.</summary>
    public ReadOnlySpan<byte> Value(int index)
    {
        Entry entry = Entry(index);
        return _bytes.Slice((int)(entry.At - Offset) + entry.KeySize, entry.ValueSize);
    }

    /// <summary>Flags of a leaf element.</summary>
    public uint Flags(int index) => BinaryPrimitives.ReadUInt32LittleEndian(_bytes[(PageLayout.HeaderSize + (index * PageLayout.ElementSize))..]);

    /// <summary>Page a branch element points to.</summary>
    public ulong Child(int index) => BinaryPrimitives.ReadUInt64LittleEndian(_bytes[(PageLayout.HeaderSize + (index * PageLayout.ElementSize) + 8)..]);

    /// <summary>Returns the index of the first element whose key is not less than <paramref name="wanted"/>.</summary>
    /// <param name="wanted">The key.</param>
    /// <param name="guess">The index to probe first, or -1 for the middle.</param>
    /// <param name="exact">Whether that element has exactly this key.</param>
    public int LowerBound(in SearchKey wanted, int guess, out bool exact)
    {
        int low = 0;
        int high = Count;
        exact = false;
        int step = guess < 0 ? 0 : 1;
        int probe = guess < 0 ? (int)((uint)high >> 1) : guess;
        while (low < high)
        {
            int order = wanted.Compare(Key(probe));
            if (order == 0)
            {
                exact = true;
                return probe;
            }

            if (order < 0)
            {
                low = probe + 1;
            }
            else
            {
                high = probe;
            }

            // Exponential search around the guess, then binary search.
            bool enclosed = step == 0 || (low > 0 && high < Count);
            step = enclosed ? 0 : step * 2;
            probe = enclosed ? (int)((uint)(low + high) >> 1)
                : order < 0 ? Math.Min(low + step - 2, high - 1)
                : Math.Max(high - step + 1, low);
        }

        return low;
    }

    /// <summary>Returns the index of the first element whose key is not less than <paramref name="key"/>.</summary>
    public int LowerBound(ReadOnlySpan<byte> key, out bool exact) => LowerBound(new SearchKey(key), -1, out exact);

    /// <summary>Index of the branch element whose child covers <paramref name="key"/>.</summary>
    public int ChildIndex(ReadOnlySpan<byte> key)
    {
        int index = LowerBound(key, out bool exact);
        return exact || index == 0 ? index : index - 1;
    }

    private static InvalidDatabaseException BadHeader(ReadOnlySpan<byte> bytes, ulong id)
    {
        ulong found = BinaryPrimitives.ReadUInt64LittleEndian(bytes);
        ushort flags = BinaryPrimitives.ReadUInt16LittleEndian(bytes[8..]);
        ushort count = BinaryPrimitives.ReadUInt16LittleEndian(bytes[10..]);
        return new InvalidDatabaseException(found != id
            ? $"page {id} has a header with page ID {found}"
            : $"page {id} is not a leaf or branch page that fits in {bytes.Length} bytes: flags 0x{flags:x}, {count} "
              + "elements");
    }

    // The constructor has checked that the element table is inside the page.
    private ReadOnlySpan<byte> Element(int at, int index) => (uint)index < (uint)Count
        ? MemoryMarshal.CreateReadOnlySpan(ref Unsafe.Add(ref MemoryMarshal.GetReference(_bytes), at), PageLayout.ElementSize)
        : throw BadElement(index);

    private void CheckInside(int index, int at, uint position, long size)
    {
        if (at + position + size > _bytes.Length)
        {
            throw BadElement(index);
        }
    }

    private InvalidDatabaseException BadElement(int index) =>
        new($"page {Id}: element {index} of {Count} extends beyond the page's {_bytes.Length} bytes");
}
