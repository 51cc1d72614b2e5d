using System.Buffers;
using System.Runtime.CompilerServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// A reader's view of a leaf. During a concurrent write, it may show any mixture of old and new data. Nothing here may
/// throw in that case, and the leaf's version later tells the reader to discard the result.
/// </summary>
internal readonly ref struct LeafView
{
    private readonly ReadOnlySpan<long> _heads;
    private readonly ReadOnlySpan<int> _starts;
    private readonly ReadOnlySpan<byte> _body;
    private readonly ReadOnlySpan<byte> _prefix;

    /// <param name="page">The contents.</param>
    /// <param name="count">Number of keys.</param>
    public LeafView(LeafPage page, int count)
    {
        _heads = page.Heads[..count];
        _starts = page.Starts;
        _body = page.Body;
        _prefix = _body[..Start(0)];
        Count = count;
    }

    public int Count { get; }

    public KeyState this[int position]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => StateCodec.Read(EncodedState(position));
    }

    /// <summary>Returns the input for <see cref="StateCodec"/> of the key at a position.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> EncodedState(int position) => _body.Slice(Start(position), StateCodec.MaxSize);

    /// <summary>Writer: appends the whole keys at a range of positions to a list.</summary>
    public void CopyKeys(int from, int to, KeyList keys)
    {
        for (int i = from; i < to; i++)
        {
            keys.Add(_prefix, _heads[i], KeyHead.HasTail(_heads[i]) ? Tail(i) : default);
        }
    }

    /// <summary>Rents an array from the shared pool for <see cref="KeyAt"/>, and copies the prefix into it.</summary>
    public byte[] RentKeyBuffer()
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(_body.Length + sizeof(long));
        _prefix.CopyTo(buffer);
        return buffer;
    }

    /// <summary>Writer: assembles the key at a position in an array from <see cref="RentKeyBuffer"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> KeyAt(int position, Span<byte> buffer)
    {
        int length = _prefix.Length + KeyHead.Write(_heads[position], buffer[_prefix.Length..]);
        if (KeyHead.HasTail(_heads[position]))
        {
            ReadOnlySpan<byte> tail = Tail(position);
            tail.CopyTo(buffer[length..]);
            length += tail.Length;
        }

        return buffer[..length];
    }

    /// <summary>Returns the position of the first key that is not less than <paramref name="key"/>.</summary>
    /// <param name="key">The key.</param>
    /// <param name="found">Whether the key at that position equals <paramref name="key"/>.</param>
    public int LowerBound(ReadOnlySpan<byte> key, out bool found)
    {
        if (!key.StartsWith(_prefix))
        {
            found = false;
            return key.SequenceCompareTo(_prefix) < 0 ? 0 : Count;
        }

        var rest = key[_prefix.Length..];
        long head = KeyHead.Of(rest);
        int position = KeyHead.CountBelow(_heads, head);
        found = position < Count && _heads[position] == head;
        return found && KeyHead.HasTail(head)
            ? LowerBoundOfTail(position, KeyHead.EndOfEqual(_heads, position, Count), rest[KeyHead.Length..], out found)
            : position;
    }

    private int LowerBoundOfTail(int low, int high, ReadOnlySpan<byte> tail, out bool found)
    {
        found = false;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            int order = Tail(middle).SequenceCompareTo(tail);
            if (order < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
                found |= order == 0;
            }
        }

        return low;
    }

    private ReadOnlySpan<byte> Tail(int position)
    {
        int start = Start(position);
        int end = Start(position + 1);
        return _body[Math.Min(start + StateCodec.SizeOf(_body[start..]), end)..end];
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int Start(int position) => (int)Math.Min((uint)_starts[position], (uint)(_body.Length - StateCodec.MaxSize));
}
