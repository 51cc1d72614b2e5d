using System.Buffers;
using System.Buffers.Text;
using System.Text;

namespace Netcd.Primitives.GoText;

/// <summary>Strings in Go's JSON. Pure and thread-safe.</summary>
internal static class GoJson
{
    private const int Chunk = 256;
    private static readonly SearchValues<char> Plain = SearchValues.Create(
        [.. Enumerable.Range(' ', 0x7F - ' ').Select(static c => (char)c).Except(['"', '\\', '<', '>', '&']), '\x7F']);

    /// <summary>A quoted string. Besides what JSON demands, <c>&lt;</c>, <c>&gt;</c>, <c>&amp;</c> and the two Unicode line separators are escaped.</summary>
    public static string Quote(string text)
    {
        var json = new ArrayBufferWriter<byte>(text.Length + 1);
        Escape(text, json);
        return $"\"{Encoding.UTF8.GetString(json.WrittenSpan)}\"";
    }

    /// <summary>Writes the content of a string as UTF-8, without its quotes.</summary>
    public static void Escape(ReadOnlySpan<char> text, IBufferWriter<byte> output)
    {
        while (!text.IsEmpty)
        {
            int plain = text.IndexOfAnyExcept(Plain);
            plain = plain < 0 ? text.Length : plain;
            if (plain > 0)
            {
                output.Advance(Encoding.ASCII.GetBytes(text[..plain], output.GetSpan(plain)));
                text = text[plain..];
                continue;
            }

            // Six bytes are the most one char can take: \u00XX.
            Span<byte> span = output.GetSpan(Chunk * 6);
            int taken = 0;
            int written = 0;
            while (taken < text.Length && taken < Chunk - 1 && !Plain.Contains(text[taken]))
            {
                taken += Escape(text[taken..], span, ref written);
            }

            output.Advance(written);
            text = text[taken..];
        }
    }

    private static int Escape(ReadOnlySpan<char> text, Span<byte> span, ref int at)
    {
        char c = text[0];
        if (c is >= ' ' and < '\x80' and not ('"' or '\\' or '<' or '>' or '&'))
        {
            span[at++] = (byte)c;
            return 1;
        }

        byte letter = c switch
        {
            '"' or '\\' => (byte)c,
            '\b' => (byte)'b',
            '\f' => (byte)'f',
            '\n' => (byte)'n',
            '\r' => (byte)'r',
            '\t' => (byte)'t',
            _ => 0,
        };
        if (letter != 0)
        {
            span[at++] = (byte)'\\';
            span[at++] = letter;
            return 1;
        }

        if (char.IsHighSurrogate(c) && text.Length > 1 && char.IsLowSurrogate(text[1]))
        {
            at += new Rune(c, text[1]).EncodeToUtf8(span[at..]);
            return 2;
        }

        if (c < ' ' || c is '<' or '>' or '&' or '\u2028' or '\u2029' || char.IsSurrogate(c))
        {
            at += Hex(char.IsSurrogate(c) ? '\uFFFD' : c, span[at..]);
            return 1;
        }

        at += new Rune(c).EncodeToUtf8(span[at..]);
        return 1;
    }

    private static int Hex(char c, Span<byte> span)
    {
        span[0] = (byte)'\\';
        span[1] = (byte)'u';
        Utf8Formatter.TryFormat((uint)c, span[2..], out int written, new StandardFormat('x', 4));
        return written + 2;
    }
}
