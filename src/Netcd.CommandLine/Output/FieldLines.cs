using System.Text;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Output;

/// <summary>Lines of the fields format: <c>"Name" : value</c>.</summary>
internal static class FieldLines
{
    /// <summary>A number, optionally in a .NET number format.</summary>
    public static void Field(this TextOutput output, string name, long value, string? format = null)
    {
        Begin(output, name).WriteNumber(value, format);
        output.Write("\n"u8);
    }

    /// <summary>A number, optionally in a .NET number format.</summary>
    public static void Field(this TextOutput output, string name, ulong value, string? format = null)
    {
        Begin(output, name).WriteNumber(value, format);
        output.Write("\n"u8);
    }

    /// <summary>True or false.</summary>
    public static void Field(this TextOutput output, string name, bool value) => output.Bare(name, value ? "true" : "false");

    /// <summary>A text, quoted.</summary>
    public static void Field(this TextOutput output, string name, string value) => output.Bare(name, GoQuote.Quote(value));

    /// <summary>Bytes, quoted.</summary>
    public static void Field(this TextOutput output, string name, ReadOnlySpan<byte> value)
    {
        GoQuote.Write(value, Begin(output, name));
        output.Write("\n"u8);
    }

    /// <summary>A text as it is.</summary>
    public static void Bare(this TextOutput output, string name, string text) => Begin(output, name).Line(text);

    private static TextOutput Begin(TextOutput output, string name)
    {
        ReadOnlySpan<byte> end = "\" : "u8;
        Span<byte> line = output.GetSpan(1 + Encoding.UTF8.GetMaxByteCount(name.Length) + end.Length);
        line[0] = (byte)'"';
        int length = 1 + Encoding.UTF8.GetBytes(name, line[1..]);
        end.CopyTo(line[length..]);
        output.Advance(length + end.Length);
        return output;
    }
}
