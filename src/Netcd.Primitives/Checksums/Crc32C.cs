using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace Netcd.Primitives.Checksums;

/// <summary>CRC-32 with the Castagnoli polynomial, in the chaining form of Go's <c>crc32.Update</c>. Thread-safe.</summary>
internal static class Crc32C
{
    /// <summary>Bytes of each of the three streams that are computed at once: one instruction has a latency of three cycles.</summary>
    /// <remarks>Twelve stripes cover all but 64 bytes of a database page.</remarks>
    private const int Stripe = 336;

    /// <summary>For each byte of a register, its contribution after <see cref="Stripe"/> zero bytes more.</summary>
    private static readonly uint[] Shift = BuildShift();

    /// <summary>The checksum of <paramref name="data"/> appended to data whose checksum is <paramref name="crc"/> (0 for none).</summary>
    public static uint Append(uint crc, ReadOnlySpan<byte> data) =>
        Sse42.X64.IsSupported ? Append<X64Step>(crc, data) : Append<PortableStep>(crc, data);

    private static uint Append<TStep>(uint crc, ReadOnlySpan<byte> data)
        where TStep : struct, IStep
    {
        uint register = ~crc;
        while (data.Length >= 3 * Stripe)
        {
            register = ThreeStripes<TStep>(register, ref MemoryMarshal.GetReference(data));
            data = data[(3 * Stripe)..];
        }

        ref byte at = ref MemoryMarshal.GetReference(data);
        int words = data.Length & ~7;
        for (int i = 0; i < words; i += 8)
        {
            register = (uint)TStep.Add(register, WordAt(ref at, i));
        }

        for (int i = words; i < data.Length; i++)
        {
            register = BitOperations.Crc32C(register, Unsafe.Add(ref at, i));
        }

        return ~register;
    }

    private static uint ThreeStripes<TStep>(ulong first, ref byte at)
        where TStep : struct, IStep
    {
        ulong second = 0;
        ulong third = 0;
        for (nint i = 0; i < Stripe; i += 8)
        {
            first = TStep.Add(first, WordAt(ref at, i));
            second = TStep.Add(second, WordAt(ref at, i + Stripe));
            third = TStep.Add(third, WordAt(ref at, i + (2 * Stripe)));
        }

        return AfterZeros(AfterZeros((uint)first) ^ (uint)second) ^ (uint)third;
    }

    private static ulong WordAt(ref byte at, nint offset) =>
        Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, offset));

    private static uint AfterZeros(uint register) =>
        Shift[register & 0xFF] ^ Shift[256 + ((register >> 8) & 0xFF)] ^ Shift[512 + ((register >> 16) & 0xFF)] ^ Shift[768 + (register >> 24)];

    private static uint[] BuildShift()
    {
        var table = new uint[1024];
        for (int i = 0; i < table.Length; i++)
        {
            uint register = (uint)(i & 0xFF) << (8 * (i >> 8));
            for (int zero = 0; zero < Stripe; zero += 8)
            {
                register = BitOperations.Crc32C(register, 0UL);
            }

            table[i] = register;
        }

        return table;
    }

    private interface IStep
    {
        static abstract ulong Add(ulong register, ulong word);
    }

    // In a native build for x64, BitOperations checks the processor's features on every call, which costs more
    // than the instruction itself.
    private readonly struct X64Step : IStep
    {
        public static ulong Add(ulong register, ulong word) => Sse42.X64.Crc32(register, word);
    }

    private readonly struct PortableStep : IStep
    {
        public static ulong Add(ulong register, ulong word) => BitOperations.Crc32C((uint)register, word);
    }
}
