using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Netcd.Primitives.Protobuf;

/// <summary>Writes fields forward into a span that is large enough; sizes come from <see cref="ProtoSize"/>.</summary>
/// <param name="target">Where to write.</param>
internal ref struct ProtoWriter(Span<byte> target)
{
    private readonly Span<byte> _target = target;

    /// <summary>Bytes written so far.</summary>
    public int Written { get; private set; }

    /// <summary>What was written so far.</summary>
    public readonly ReadOnlySpan<byte> WrittenSpan => _target[..Written];

    /// <summary>A number field, written also when it is 0, as etcd's proto2 messages have it.</summary>
    public void RequiredVarintField(int field, ulong value)
    {
        Varint((ulong)(uint)field << 3);
        Varint(value);
    }

    /// <summary>A number field; nothing when it is 0.</summary>
    public void VarintField(int field, ulong value)
    {
        if (value != 0)
        {
            RequiredVarintField(field, value);
        }
    }

    /// <summary>A bool field; nothing when it is false.</summary>
    public void BoolField(int field, bool value) => VarintField(field, value ? 1UL : 0UL);

    /// <summary>A bytes field; nothing when it is empty.</summary>
    public void BytesField(int field, ReadOnlySpan<byte> value)
    {
        if (!value.IsEmpty)
        {
            Message(field, value);
        }
    }

    /// <summary>A nested message or a bytes field, written also when it is empty.</summary>
    public void Message(int field, ReadOnlySpan<byte> body)
    {
        MessageStart(field, body.Length);
        Raw(body);
    }

    /// <summary>Tag and length of a nested message whose content the caller writes next.</summary>
    public void MessageStart(int field, int length)
    {
        Varint(((ulong)(uint)field << 3) | (uint)ProtoReader.WireType.Bytes);
        Varint((uint)length);
    }

    /// <summary>A bytes field whose content the caller fills in at once, written also when it is empty.</summary>
    /// <returns>The place of the content.</returns>
    public Span<byte> Reserve(int field, int length)
    {
        MessageStart(field, length);
        Written += length;
        return _target.Slice(Written - length, length);
    }

    /// <summary>Bytes as they are.</summary>
    public void Raw(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_target[Written..]);
        Written += bytes.Length;
    }

    /// <summary>A bare number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Varint(ulong value)
    {
        // Tags, flags and most lengths are one byte long.
        if (value < 0x80)
        {
            _target[Written++] = (byte)value;
        }
        else
        {
            LongVarint(value);
        }
    }

    private void LongVarint(ulong value)
    {
        int at = Written;
        if (value >= 1UL << 56)
        {
            // Every response has two random IDs, so their first eight groups of seven bits are spread out together.
            ulong groups = (value & 0x0FFF_FFFF) | ((value & 0x00FF_FFFF_F000_0000) << 4);
            groups = (groups & 0x0000_3FFF_0000_3FFF) | ((groups & 0x0FFF_C000_0FFF_C000) << 2);
            groups = (groups & 0x007F_007F_007F_007F) | ((groups & 0x3F80_3F80_3F80_3F80) << 1);
            BinaryPrimitives.WriteUInt64LittleEndian(_target[at..], groups | 0x8080_8080_8080_8080);
            (at, value) = (at + sizeof(ulong), value >> 56);
        }

        for (; value >= 0x80; value >>= 7)
        {
            _target[at++] = (byte)(value | 0x80);
        }

        _target[at++] = (byte)value;
        Written = at;
    }
}
