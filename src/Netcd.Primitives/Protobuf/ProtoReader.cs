using System.Runtime.CompilerServices;

namespace Netcd.Primitives.Protobuf;

/// <summary>
/// Walks the fields of one encoded message. After <see cref="Next"/> returned true exactly one of the value methods must be called.
/// Anything malformed ends the walk and sets <see cref="IsMalformed"/>.
/// </summary>
/// <param name="message">The encoded message, without its length prefix.</param>
internal ref struct ProtoReader(ReadOnlySpan<byte> message)
{
    private const int MaxGroupDepth = 32;
    private const int MaxVarintBytes = 10;

    private readonly ReadOnlySpan<byte> _message = message;
    private int _position;

    /// <summary>Number of the current field.</summary>
    public int Field { get; private set; }

    /// <summary>Wire type of the current field.</summary>
    public WireType Wire { get; private set; }

    /// <summary>Whether the message broke a rule of the format, or a known field had the wrong wire type.</summary>
    public bool IsMalformed { get; private set; }

    /// <summary>Offset of the next unread byte.</summary>
    public readonly int Position => _position;

    /// <summary>Moves to the next field; false at the end or when the message is malformed.</summary>
    public bool Next()
    {
        // What is malformed leaves nothing to read.
        if (_position == _message.Length)
        {
            return false;
        }

        if (!TryVarint(out ulong tag) || tag > uint.MaxValue)
        {
            return Fail();
        }

        Field = (int)(tag >> 3);
        Wire = (WireType)(tag & 7);
        return (Field != 0 && Wire <= WireType.Fixed32) || Fail();
    }

    /// <summary>The current field as a number; 0 when malformed.</summary>
    public ulong Varint()
    {
        if (Wire == WireType.Varint && TryVarint(out ulong value))
        {
            return value;
        }

        Fail();
        return 0;
    }

    /// <summary>The current field as int64.</summary>
    public long Int64() => (long)Varint();

    /// <summary>The current field as int32 or enum number: the low 32 bits, as every decoder takes them.</summary>
    public int Int32() => (int)(uint)Varint();

    /// <summary>The current field as bool.</summary>
    public bool Bool() => Varint() != 0;

    /// <summary>The current field as bytes, text or nested message; empty when malformed.</summary>
    public ReadOnlySpan<byte> Bytes()
    {
        if (Wire == WireType.Bytes && TryVarint(out ulong length) && length <= (ulong)(_message.Length - _position))
        {
            var bytes = _message.Slice(_position, (int)length);
            _position += (int)length;
            return bytes;
        }

        Fail();
        return default;
    }

    /// <summary>The current field as a part of the memory that is read; empty, but not <c>default</c>, when the field is empty.</summary>
    /// <param name="message">The memory that this reader was made for.</param>
    public ReadOnlyMemory<byte> BytesOf(ReadOnlyMemory<byte> message)
    {
        int length = Bytes().Length;
        return length == 0 ? Array.Empty<byte>() : message.Slice(_position - length, length);
    }

    /// <summary>Passes over an unknown field.</summary>
    public void Skip() => Skip(0);

    /// <summary>Calls the message malformed and ends the walk: the content of the field just read is not what it must be.</summary>
    public void Refuse() => Fail();

    /// <summary>Takes a bare number off the front of packed numbers.</summary>
    public static bool TryVarint(ref ReadOnlySpan<byte> packed, out ulong value)
    {
        var reader = new ProtoReader(packed);
        bool found = reader.TryVarint(out value);
        packed = packed[reader._position..];
        return found;
    }

    /// <summary>A number field of a message; 0 when it is not there.</summary>
    public static ulong NumberIn(ReadOnlySpan<byte> message, int field)
    {
        ulong number = 0;
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                number = reader.Varint();
            }
            else
            {
                reader.Skip();
            }
        }

        return number;
    }

    /// <summary>Returns the first field of a message that has this number, or nothing if there is none.</summary>
    public static ReadOnlySpan<byte> BytesIn(ReadOnlySpan<byte> message, int field)
    {
        for (var reader = new ProtoReader(message); reader.Next(); reader.Skip())
        {
            if (reader.Field == field)
            {
                return reader.Bytes();
            }
        }

        return default;
    }

    private void Skip(int depth)
    {
        switch (Wire)
        {
            case WireType.Varint:
                Varint();
                break;
            case WireType.Bytes:
                Bytes();
                break;
            case WireType.Fixed32:
                Advance(4);
                break;
            case WireType.Fixed64:
                Advance(8);
                break;
            case WireType.StartGroup when depth < MaxGroupDepth:
                SkipGroup(Field, depth);
                break;
            default:
                Fail();
                break;
        }
    }

    private void SkipGroup(int group, int depth)
    {
        while (Next())
        {
            if (Wire == WireType.EndGroup)
            {
                if (Field != group)
                {
                    Fail();
                }

                return;
            }

            Skip(depth + 1);
        }

        Fail();
    }

    private void Advance(int count)
    {
        if (count > _message.Length - _position)
        {
            Fail();
            return;
        }

        _position += count;
    }

    // Tags, flags and most lengths are one byte long.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryVarint(out ulong value)
    {
        if ((uint)_position < (uint)_message.Length && _message[_position] is < 0x80 and var single)
        {
            _position++;
            value = single;
            return true;
        }

        // Passing the result's address would keep it out of a register on the short path too.
        bool isValid = TryLongVarint(out ulong number);
        value = number;
        return isValid;
    }

    private bool TryLongVarint(out ulong value)
    {
        // Locals stay in registers, unlike the fields and the result.
        ReadOnlySpan<byte> rest = _message[_position..];
        ulong number = 0;
        for (int i = 0; i < rest.Length && i < MaxVarintBytes; i++)
        {
            byte b = rest[i];
            number |= (ulong)(b & 0x7f) << (7 * i);
            if (b < 0x80)
            {
                _position += i + 1;
                value = number;
                return i < MaxVarintBytes - 1 || b <= 1;
            }
        }

        _position += Math.Min(rest.Length, MaxVarintBytes);
        value = number;
        return false;
    }

    private bool Fail()
    {
        IsMalformed = true;
        _position = _message.Length;
        return false;
    }

    /// <summary>How a field is laid out.</summary>
    public enum WireType
    {
        /// <summary>Base-128 number.</summary>
        Varint = 0,

        /// <summary>Eight bytes.</summary>
        Fixed64 = 1,

        /// <summary>Length and bytes.</summary>
        Bytes = 2,

        /// <summary>Start of a group (obsolete, skipped).</summary>
        StartGroup = 3,

        /// <summary>End of a group.</summary>
        EndGroup = 4,

        /// <summary>Four bytes.</summary>
        Fixed32 = 5,
    }
}
