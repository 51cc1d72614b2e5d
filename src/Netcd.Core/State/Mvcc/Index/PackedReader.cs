using System.Runtime.CompilerServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// Reads what a <see cref="PackedWriter"/> has written. It does not validate its input, so verify the checksum first.
/// </summary>
internal ref struct PackedReader(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;
    private int _at;

    public readonly bool HasMore => _at < _bytes.Length;

    public readonly int Position => _at;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Number()
    {
        long number = 0;
        for (int at = _at, shift = 0; ; shift += 7)
        {
            byte next = _bytes[at++];
            number |= (long)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                _at = at;
                return number;
            }
        }
    }

    public ReadOnlySpan<byte> Bytes()
    {
        int length = (int)Number();
        _at += length;
        return _bytes.Slice(_at - length, length);
    }
}
