using System.Buffers;
using System.Buffers.Text;
using System.Text;
using Netcd.Primitives.GoText;

namespace Netcd.Core.State.V2;

/// <summary>
/// Writes compact JSON with the bytes of Go's <c>encoding/json</c>: <c>&lt; &gt; &amp;</c>, U+2028 and U+2029 escaped in lower-case hex, other
/// text as UTF-8, everything that is not valid text as <c>\ufffd</c>. The caller keeps the structure right; depth is unlimited. One thread.
/// </summary>
internal sealed class GoJsonWriter(IBufferWriter<byte> output)
{
    private bool _needsComma;

    /// <summary>Starts a document of its own.</summary>
    public void Reset() => _needsComma = false;

    /// <summary>Writes <c>{</c>.</summary>
    public void BeginObject() => Begin((byte)'{');

    /// <summary>Writes <c>}</c>.</summary>
    public void EndObject() => End((byte)'}');

    /// <summary>Writes <c>[</c>.</summary>
    public void BeginArray() => Begin((byte)'[');

    /// <summary>Writes <c>]</c>.</summary>
    public void EndArray() => End((byte)']');

    /// <summary>Writes a property name that needs no escaping.</summary>
    public void Name(ReadOnlySpan<byte> name)
    {
        Comma();
        Span<byte> span = output.GetSpan(name.Length + 3);
        span[0] = (byte)'"';
        name.CopyTo(span[1..]);
        span[name.Length + 1] = (byte)'"';
        span[name.Length + 2] = (byte)':';
        output.Advance(name.Length + 3);
        _needsComma = false;
    }

    /// <summary>Writes any text as a property name.</summary>
    public void Name(ReadOnlySpan<char> name)
    {
        Comma();
        Quoted(name);
        Byte((byte)':');
        _needsComma = false;
    }

    /// <summary>Writes a string value.</summary>
    public void String(ReadOnlySpan<char> value)
    {
        Comma();
        Quoted(value);
        _needsComma = true;
    }

    /// <summary>Writes an unsigned number.</summary>
    public void Number(ulong value)
    {
        Comma();
        Utf8Formatter.TryFormat(value, output.GetSpan(20), out int written);
        output.Advance(written);
        _needsComma = true;
    }

    /// <summary>Writes a signed number.</summary>
    public void Number(long value)
    {
        Comma();
        Utf8Formatter.TryFormat(value, output.GetSpan(20), out int written);
        output.Advance(written);
        _needsComma = true;
    }

    /// <summary>Writes a finite number with a fraction: plain from 1e-6 to 1e21, else with an exponent.</summary>
    public void Number(double value)
    {
        Comma();
        if (value == 0 || Math.Abs(value) is >= 1e-6 and < 1e21)
        {
            output.Advance(GoFloat.FormatF(value, output.GetSpan(GoFloat.MaxUtf8LengthF)));
        }
        else
        {
            // Go's JSON drops the zero that its own text has in front of an exponent of one digit.
            string text = GoFloat.ToStringG(value);
            output.Write(Encoding.ASCII.GetBytes(text[^2] == '0' ? text[..^2] + text[^1] : text));
        }

        _needsComma = true;
    }

    /// <summary>Writes <c>true</c> or <c>false</c>.</summary>
    public void Boolean(bool value) => Literal(value ? "true"u8 : "false"u8);

    /// <summary>Writes <c>null</c>.</summary>
    public void Null() => Literal("null"u8);

    /// <summary>Writes a string value that needs no escaping.</summary>
    public void PlainString(ReadOnlySpan<byte> value)
    {
        Comma();
        Span<byte> span = output.GetSpan(value.Length + 2);
        span[0] = (byte)'"';
        value.CopyTo(span[1..]);
        span[value.Length + 1] = (byte)'"';
        output.Advance(value.Length + 2);
        _needsComma = true;
    }

    /// <summary>Writes a list of strings.</summary>
    public void Strings(IReadOnlyList<string> values)
    {
        BeginArray();
        for (int i = 0; i < values.Count; i++)
        {
            String(values[i]);
        }

        EndArray();
    }

    /// <summary>Writes the next characters of a string value, and returns false once it is complete.</summary>
    /// <param name="value">The whole value.</param>
    /// <param name="at">The characters that are written. It starts at 0.</param>
    /// <param name="count">About how many to write.</param>
    internal bool TryContinueString(ReadOnlySpan<char> value, ref int at, int count)
    {
        if (at == 0)
        {
            Begin((byte)'"');
        }

        int end = Math.Min(at + count, value.Length);
        end += end < value.Length && char.IsSurrogatePair(value[end - 1], value[end]) ? 1 : 0;
        GoJson.Escape(value[at..end], output);
        at = end;
        if (at == value.Length)
        {
            End((byte)'"');
        }

        return at < value.Length;
    }

    private void Begin(byte bracket)
    {
        Comma();
        Byte(bracket);
        _needsComma = false;
    }

    private void End(byte bracket)
    {
        Byte(bracket);
        _needsComma = true;
    }

    private void Literal(ReadOnlySpan<byte> text)
    {
        Comma();
        output.Write(text);
        _needsComma = true;
    }

    private void Comma()
    {
        if (_needsComma)
        {
            Byte((byte)',');
        }
    }

    private void Byte(byte value)
    {
        output.GetSpan(1)[0] = value;
        output.Advance(1);
    }

    private void Quoted(ReadOnlySpan<char> text)
    {
        Byte((byte)'"');
        GoJson.Escape(text, output);
        Byte((byte)'"');
    }
}
