using System.Buffers;
using System.Globalization;

namespace Netcd.CommandLine.Output;

/// <summary>Writes numbers without a string in between.</summary>
internal static class Utf8Numbers
{
    private const int MaxLength = 20;

    /// <summary>Writes an integer of at most 64 bits.</summary>
    public static void WriteNumber<T>(this IBufferWriter<byte> output, T value, string? format = null)
        where T : struct, IUtf8SpanFormattable
    {
        value.TryFormat(output.GetSpan(MaxLength), out int length, format, CultureInfo.InvariantCulture);
        output.Advance(length);
    }
}
