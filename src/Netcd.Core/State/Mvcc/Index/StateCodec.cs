using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// Encodes a <see cref="KeyState"/> as a group varint: two bytes with the widths of its five numbers (three bits each),
/// then the numbers without leading zeros. The remaining bit says whether eight bytes with a lease ID follow. A live
/// key ends with its hash. Every span must have at least <see cref="MaxSize"/> bytes. Decoding never throws, whatever
/// the content.
/// </summary>
internal static class StateCodec
{
    public const int MaxSize = sizeof(ushort) + ((Numbers + 2) * sizeof(long));

    private const int Numbers = 5;
    private const int CodeBits = 3;
    private const int HasLease = 1 << (Numbers * CodeBits);

    // This code means eight bytes instead of seven.
    private const int WidestCode = (1 << CodeBits) - 1;

    // The version is the third number.
    private const int VersionCode = WidestCode << (2 * CodeBits);

    private static ReadOnlySpan<long> Masks => [0, 0xFF, 0xFFFF, 0xFF_FFFF, 0xFFFF_FFFF, 0xFF_FFFF_FFFF, 0xFFFF_FFFF_FFFF, -1];

    /// <summary>Encodes a state.</summary>
    /// <returns>The part of the buffer that holds it.</returns>
    public static ReadOnlySpan<byte> Write(scoped in KeyState state, Span<byte> buffer)
    {
        int size = sizeof(ushort);
        int codes = Append(buffer, ref size, state.Modified)
            | (Append(buffer, ref size, state.Sub) << CodeBits)
            | (Append(buffer, ref size, state.Version) << (2 * CodeBits))
            | (Append(buffer, ref size, state.History) << (3 * CodeBits))
            | (Append(buffer, ref size, state.Modified - state.Created) << (4 * CodeBits));
        if (state.Lease != 0)
        {
            BinaryPrimitives.WriteInt64LittleEndian(buffer[size..], state.Lease);
            codes |= HasLease;
            size += sizeof(long);
        }

        BinaryPrimitives.WriteInt64LittleEndian(buffer[size..], state.Hash);
        size += state.IsLive ? KeyState.HashBytes : 0;
        BinaryPrimitives.WriteUInt16LittleEndian(buffer, (ushort)codes);
        return buffer[..size];
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static KeyState Read(ReadOnlySpan<byte> bytes)
    {
        Read(bytes, out KeyState state);
        return state;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Read(ReadOnlySpan<byte> bytes, out KeyState state)
    {
        int codes = BinaryPrimitives.ReadUInt16LittleEndian(bytes);
        int at = sizeof(ushort);
        state.Modified = Next(bytes, ref at, ref codes);
        state.Sub = (int)Next(bytes, ref at, ref codes);
        state.Version = Next(bytes, ref at, ref codes);
        state.History = Next(bytes, ref at, ref codes);
        state.Created = state.Modified - Next(bytes, ref at, ref codes);
        state.Lease = codes == 0 ? 0 : BinaryPrimitives.ReadInt64LittleEndian(bytes[at..]);
        at += codes == 0 ? 0 : sizeof(long);
        state.Hash = state.Version == 0 ? 0 : BinaryPrimitives.ReadInt64LittleEndian(bytes[at..]) & KeyState.HashMask;
    }

    /// <summary>Decodes only <see cref="KeyState.Revision"/>, which is all that most scans need.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Revision ReadRevision(ReadOnlySpan<byte> bytes)
    {
        int codes = BinaryPrimitives.ReadUInt16LittleEndian(bytes);
        int at = sizeof(ushort);
        return new Revision(Next(bytes, ref at, ref codes), (int)Next(bytes, ref at, ref codes));
    }

    /// <summary>Returns whether an encoded state has a version other than 0, without decoding it.</summary>
    public static bool IsLive(ReadOnlySpan<byte> bytes) =>
        (BinaryPrimitives.ReadUInt16LittleEndian(bytes) & VersionCode) != 0;

    /// <summary>Returns the encoded length of the state at the start of <paramref name="bytes"/>.</summary>
    public static int SizeOf(ReadOnlySpan<byte> bytes)
    {
        int codes = BinaryPrimitives.ReadUInt16LittleEndian(bytes);
        return sizeof(ushort) + ((codes & HasLease) == 0 ? 0 : sizeof(long))
            + ((codes & VersionCode) == 0 ? 0 : KeyState.HashBytes)
            + WidthAt(codes, 0) + WidthAt(codes, 1) + WidthAt(codes, 2) + WidthAt(codes, 3) + WidthAt(codes, 4);
    }

    // Writes a number and returns the code of its width.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Append(Span<byte> buffer, ref int at, long number)
    {
        int width = number == 0 ? 0 : (BitOperations.Log2((ulong)number) >> 3) + 1;
        int code = Math.Min(width, WidestCode);
        BinaryPrimitives.WriteInt64LittleEndian(buffer.Slice(at, sizeof(long)), number);
        at += Width(code);
        return code;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int WidthAt(int codes, int number) => Width((codes >> (number * CodeBits)) & WidestCode);

    private static int Width(int code) => code + ((code + 1) >> CodeBits);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static long Next(ReadOnlySpan<byte> bytes, ref int at, ref int codes)
    {
        int code = codes & WidestCode;
        long number = BinaryPrimitives.ReadInt64LittleEndian(bytes.Slice(at, sizeof(long))) & Masks[code];
        at += Width(code);
        codes >>= CodeBits;
        return number;
    }
}
