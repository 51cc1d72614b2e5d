using System.Runtime.CompilerServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>A growing buffer of varints and bytes without tags; <see cref="PackedReader"/> reads them in the same order.</summary>
internal sealed class PackedWriter
{
    private const int LongestNumber = 10;

    private byte[] _bytes = [];

    public int Length { get; private set; }

    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, Length);

    public void Clear() => Length = 0;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Number(long number)
    {
        byte[] bytes = Room(LongestNumber);
        int at = Length;
        ulong rest = (ulong)number;
        for (; rest >= 0x80; rest >>= 7)
        {
            bytes[at++] = (byte)(rest | 0x80);
        }

        bytes[at] = (byte)rest;
        Length = at + 1;
    }

    /// <summary>Writes bytes with a length prefix.</summary>
    public void Bytes(ReadOnlySpan<byte> bytes)
    {
        Number(bytes.Length);
        bytes.CopyTo(Room(bytes.Length).AsSpan(Length));
        Length += bytes.Length;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private byte[] Room(int size)
    {
        if (_bytes.Length - Length < size)
        {
            Array.Resize(ref _bytes, Math.Max(2 * _bytes.Length, Length + size));
        }

        return _bytes;
    }
}
