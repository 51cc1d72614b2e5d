using System.Runtime.CompilerServices;

namespace Netcd.Core.Mvcc.Index;

/// <summary>
/// The states of a leaf in blocks, which are added and handed on but never replaced by larger ones: the holes that outgrown arrays leave in the
/// heap are as large as the index. Every position can be read at any time; one that is not in use holds anything.
/// </summary>
internal struct StateList
{
    private const int BlockBits = 4;
    private const int BlockSize = 1 << BlockBits;

    // Stands for blocks that are not there, and is never written.
    private static readonly KeyState[] Missing = new KeyState[BlockSize];

    private BlockArray _blocks;

    /// <summary>A list without room.</summary>
    public StateList() => ((Span<KeyState[]>)_blocks).Fill(Missing);

    /// <summary>The state at a position; write only to those that are reserved.</summary>
    public readonly ref KeyState this[int position]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => ref _blocks[position >> BlockBits][position & (BlockSize - 1)];
    }

    /// <summary>Makes room for a number of states.</summary>
    public void Reserve(int count)
    {
        for (int block = (count - 1) >> BlockBits; block >= 0 && _blocks[block] == Missing; block--)
        {
            _blocks[block] = new KeyState[BlockSize];
        }
    }

    /// <summary>Copies a stretch of states to a position of another list.</summary>
    public readonly void CopyTo(int from, int count, ref StateList target, int at)
    {
        target.Reserve(at + count);
        for (int i = 0; i < count; i++)
        {
            target[at + i] = this[from + i];
        }
    }

    /// <summary>Moves the last states into an empty list.</summary>
    public void MoveTo(int from, int count, ref StateList target)
    {
        if (from % BlockSize != 0)
        {
            CopyTo(from, count, ref target, 0);
            return;
        }

        Span<KeyState[]> moved = ((Span<KeyState[]>)_blocks)[(from >> BlockBits)..];
        moved.CopyTo(target._blocks);
        moved.Fill(Missing);
    }

    [InlineArray(HeadArray.Capacity / BlockSize)]
    private struct BlockArray
    {
        private KeyState[] _first;
    }
}
