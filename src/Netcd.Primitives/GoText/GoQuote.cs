using System.Buffers;
using System.Globalization;
using System.Text;

namespace Netcd.Primitives.GoText;

/// <summary>Go's <c>%q</c>: a string in double quotes with escapes. Pure and thread-safe.</summary>
internal static class GoQuote
{
    // The escape of a single byte, such as \x00, is the longest for its input.
    private const int MaxGrowth = 4;
    private const int MaxRuneLength = 4;
    private const int ChunkLength = 4096;

    private static readonly SearchValues<byte> Plain =
        SearchValues.Create([.. Enumerable.Range(' ', 0x7f - ' ').Except(['"', '\\']).Select(static c => (byte)c)]);

    private static ReadOnlySpan<byte> HexDigits => "0123456789abcdef"u8;

    /// <summary>The quoted text.</summary>
    public static string Quote(string text) => Quote(Encoding.UTF8.GetBytes(text));

    /// <summary>The quoted form of bytes that should be UTF-8; bytes that are not become <c>\xNN</c>.</summary>
    public static string Quote(ReadOnlySpan<byte> utf8)
    {
        var result = new ArrayBufferWriter<byte>();
        Write(utf8, result);
        return Encoding.UTF8.GetString(result.WrittenSpan);
    }

    /// <summary>Writes the result of <see cref="Quote(ReadOnlySpan{byte})"/> as UTF-8.</summary>
    public static void Write(ReadOnlySpan<byte> utf8, IBufferWriter<byte> output)
    {
        output.Write("\""u8);
        while (!utf8.IsEmpty)
        {
            int end = Math.Min(utf8.Length, ChunkLength), read = 0, written = 0;
            Span<byte> target = output.GetSpan((end + MaxRuneLength) * MaxGrowth);
            while (read < end)
            {
                int length;
                if (Plain.Contains(utf8[read]))
                {
                    length = utf8[read..end].IndexOfAnyExcept(Plain) is >= 0 and var plain ? plain : end - read;
                    utf8.Slice(read, length).CopyTo(target[written..]);
                    written += length;
                }
                else
                {
                    written += WriteSpecial(utf8[read..], target[written..], out length);
                }

                read += length;
            }

            output.Advance(written);
            utf8 = utf8[read..];
        }

        output.Write("\""u8);
    }

    /// <summary>Writes a byte as <c>\xNN</c>, and returns the length of that escape.</summary>
    public static int WriteByteEscape(byte value, Span<byte> target)
    {
        ReadOnlySpan<byte> digits = HexDigits;
        (target[3], target[2], target[1], target[0]) = (digits[value & 0xf], digits[value >> 4], (byte)'x', (byte)'\\');
        return 4;
    }

    /// <summary>A symbol in single quotes (Go's <c>%q</c> of a rune); only ASCII letters and digits are expected here.</summary>
    public static string QuoteRune(char symbol) => symbol switch
    {
        '\'' => "'\\''",
        '"' => "'\"'",
        _ => "'" + Quote(symbol.ToString())[1..^1] + "'",
    };

    /// <summary>
    /// Reads a Go string in double quotes. The escape of a byte from 0x80 to 0xFF is no code point, so it is read as an
    /// unpaired surrogate from U+DC80 to U+DCFF.
    /// </summary>
    /// <param name="quoted">The string with its quotes.</param>
    /// <param name="text">The text; empty on failure.</param>
    /// <returns>Whether it is such a string.</returns>
    public static bool TryUnquote(string quoted, out string text)
    {
        text = "";
        if (quoted.Length < 2 || quoted[0] != '"' || quoted[^1] != '"')
        {
            return false;
        }

        var result = new StringBuilder();
        for (int i = 1; i < quoted.Length - 1; i++)
        {
            if (quoted[i] != '\\')
            {
                result.Append(quoted[i]);
            }
            else if (!TryUnescape(quoted.AsSpan(0, quoted.Length - 1), ref i, result))
            {
                return false;
            }
        }

        text = result.ToString();
        return true;
    }

    /// <summary>Reads the escape at <paramref name="i"/> and moves there to its last symbol.</summary>
    private static bool TryUnescape(ReadOnlySpan<char> text, ref int i, StringBuilder result)
    {
        if (++i >= text.Length)
        {
            return false;
        }

        int at = "abfnrtv\\\"".IndexOf(text[i]);
        if (at >= 0)
        {
            result.Append("\a\b\f\n\r\t\v\\\""[at]);
            return true;
        }

        (int digits, int radix, int skip) = text[i] switch { 'x' => (2, 16, 1), 'u' => (4, 16, 1), 'U' => (8, 16, 1), >= '0' and <= '7' => (3, 8, 0), _ => (0, 0, 0) };
        if (digits == 0 || i + skip + digits > text.Length)
        {
            return false;
        }

        int value = 0;
        foreach (char symbol in text.Slice(i + skip, digits))
        {
            int digit = char.IsAsciiHexDigit(symbol) ? Convert.FromHexString(['0', symbol])[0] : radix;
            if (digit >= radix)
            {
                return false;
            }

            value = (value * radix) + digit;
        }

        i += skip + digits - 1;
        if (digits <= 3 && value >= 0x80)
        {
            result.Append((char)(0xDC00 + value));
            return value <= 0xFF;
        }

        if (!Rune.IsValid(value))
        {
            return false;
        }

        result.Append(new Rune(value));
        return true;
    }

    /// <summary>Writes the first character, which is not plain ASCII, and returns the length of the output.</summary>
    private static int WriteSpecial(ReadOnlySpan<byte> utf8, Span<byte> target, out int read)
    {
        byte first = utf8[0];
        if (first >= 0xc2 && Rune.DecodeFromUtf8(utf8, out Rune rune, out read) == OperationStatus.Done)
        {
            return IsPrintable(rune) ? rune.EncodeToUtf8(target)
                : rune.IsBmp ? WriteEscape(target, 'u', rune.Value, digits: 4)
                : WriteEscape(target, 'U', rune.Value, digits: 8);
        }

        read = 1;
        return first switch
        {
            (byte)'"' or (byte)'\\' => WriteEscape(target, (char)first, 0, digits: 0),
            >= (byte)'\a' and <= (byte)'\r' => WriteEscape(target, "abtnvfr"[first - '\a'], 0, digits: 0),
            _ => WriteByteEscape(first, target),
        };
    }

    private static int WriteEscape(Span<byte> target, char letter, int value, int digits)
    {
        (target[0], target[1]) = ((byte)'\\', (byte)letter);
        for (int i = digits + 1; i > 1; i--, value >>= 4)
        {
            target[i] = HexDigits[value & 0xf];
        }

        return digits + 2;
    }

    /// <summary>Whether Go counts a character as printable.</summary>
    public static bool IsPrintable(Rune rune) => rune.Value == ' ' || Rune.GetUnicodeCategory(rune) is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.OtherNotAssigned or UnicodeCategory.PrivateUse or
        UnicodeCategory.Surrogate or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator or UnicodeCategory.SpaceSeparator);
}
