using System.Runtime.CompilerServices;
using Netcd.Primitives;

namespace Netcd.Core.State.Backend;

/// <summary>
/// The records of the <c>key</c> bucket that are not committed yet. Revisions only increase, so this is an append-only
/// sorted array. The apply loop appends a record before it publishes the new count, so readers on any thread can use
/// all records below the count that they see.
/// </summary>
internal sealed class RevisionBuffer
{
    private const int ChunkSize = 64 << 10;
    private const int BlockShift = 10;
    private const int BlockSize = 1 << BlockShift;

    // Entries are stored in blocks, because a single array would be copied whenever it grows and would end up on the
    // large object heap.
    private RevisionEntry[][] _blocks = [];
    private int _count;
    private byte[][] _chunks = [];
    private int _chunkCount;
    private int _open = -1;
    private int _openUsed;
    private (int Chunk, int Offset, int Length) _allocated;
    private Revision _last;

    public int Count => Volatile.Read(ref _count);

    /// <summary>Bytes of all values.</summary>
    public long Bytes { get; private set; }

    /// <summary>Allocates space for a value. The memory is never reused, so callers may keep slices of it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Memory<byte> Allocate(int size)
    {
        Bytes += size;
        if (size > ChunkSize / 4)
        {
            _allocated = (AddChunk(size), 0, size);
            return _chunks[_allocated.Chunk];
        }

        if (_open < 0 || size > ChunkSize - _openUsed)
        {
            _open = AddChunk(ChunkSize);
            _openUsed = 0;
        }

        var space = _chunks[_open].AsMemory(_openUsed, size);
        _allocated = (_open, _openUsed, size);
        _openUsed += size;
        return space;
    }

    /// <summary>Appends a record, whose revision must be greater than all earlier ones.</summary>
    /// <param name="revision">Key of the record.</param>
    /// <param name="isTombstone">Whether it is a deletion.</param>
    /// <param name="length">The length of the value, which is the start of the most recent allocation.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Append(Revision revision, bool isTombstone, int length)
    {
        Invariant.That(length <= _allocated.Length, "a buffered value is longer than its allocation");
        int count = _count;
        Invariant.That(count == 0 || _last < revision, "revisions must increase");
        _last = revision;
        RevisionEntry[] block = count % BlockSize == 0 ? AddBlock(count >> BlockShift) : _blocks[count >> BlockShift];
        block[count % BlockSize] = new(revision, isTombstone, _allocated.Chunk, _allocated.Offset, length);
        Volatile.Write(ref _count, count + 1);
    }

    /// <summary>The record at a position below <see cref="Count"/>.</summary>
    public ref readonly RevisionEntry this[int index] => ref Volatile.Read(ref _blocks)[index >> BlockShift][index % BlockSize];

    /// <summary>Value of the record at a position below <see cref="Count"/>.</summary>
    public ReadOnlySpan<byte> Value(int index)
    {
        ref readonly var entry = ref this[index];
        return Volatile.Read(ref _chunks)[entry.Chunk].AsSpan(entry.Offset, entry.Length);
    }

    public bool TryGet(Revision revision, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (Count == 0 || revision < this[0].Revision)
        {
            return false;
        }

        int index = LowerBound(revision);
        bool found = index < Count && this[index].Revision == revision;
        value = found ? Value(index) : default;
        return found;
    }

    /// <summary>Returns the position of the first record at or after a revision.</summary>
    public int LowerBound(Revision revision)
    {
        int low = 0;
        int high = Count;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (this[middle].Revision < revision)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    private RevisionEntry[] AddBlock(int block)
    {
        if (block == _blocks.Length)
        {
            var larger = new RevisionEntry[Math.Max(4, block * 2)][];
            _blocks.CopyTo(larger, 0);
            Volatile.Write(ref _blocks, larger);
        }

        return _blocks[block] = GC.AllocateUninitializedArray<RevisionEntry>(BlockSize);
    }

    private int AddChunk(int size)
    {
        if (_chunkCount == _chunks.Length)
        {
            var larger = new byte[Math.Max(4, _chunkCount * 2)][];
            _chunks.CopyTo(larger, 0);
            Volatile.Write(ref _chunks, larger);
        }

        _chunks[_chunkCount] = RetainedBytes.Allocate(size);
        return _chunkCount++;
    }
}
