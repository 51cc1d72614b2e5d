using System.Buffers;
using System.Buffers.Text;
using System.Text;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Output;

/// <summary>Writes JSON in the form of Go's encoder: no blanks, numbers bare. Not thread-safe.</summary>
/// <param name="output">Where the JSON goes. Without it, the JSON is collected in <see cref="Utf8"/>.</param>
internal sealed class JsonText(TextOutput? output = null)
{
    private readonly IBufferWriter<byte> _bytes = (IBufferWriter<byte>?)output ?? new ArrayBufferWriter<byte>();

    /// <summary>What was collected.</summary>
    public ReadOnlySpan<byte> Utf8 => ((ArrayBufferWriter<byte>)_bytes).WrittenSpan;

    /// <summary>Adds text that is JSON already.</summary>
    public JsonText Raw(string json)
    {
        Encoding.UTF8.GetBytes(json, _bytes);
        return this;
    }

    /// <summary>Adds UTF-8 that is JSON already.</summary>
    public JsonText Raw(ReadOnlySpan<byte> json)
    {
        json.CopyTo(_bytes.GetSpan(json.Length));
        _bytes.Advance(json.Length);
        return this;
    }

    /// <summary>Adds a string.</summary>
    public JsonText Text(string text)
    {
        Raw("\""u8);
        GoJson.Escape(text, _bytes);
        return Raw("\""u8);
    }

    /// <summary>Adds a number.</summary>
    public JsonText Number(long value)
    {
        _bytes.WriteNumber(value);
        return this;
    }

    /// <summary>Adds a number.</summary>
    public JsonText Number(ulong value)
    {
        _bytes.WriteNumber(value);
        return this;
    }

    /// <summary>Adds true or false.</summary>
    public JsonText Bool(bool value) => Raw(value ? "true" : "false");

    /// <summary>Adds bytes as base64.</summary>
    public JsonText Bytes(ReadOnlySpan<byte> bytes)
    {
        Span<byte> encoded = _bytes.GetSpan(Base64.GetMaxEncodedToUtf8Length(bytes.Length) + 2);
        Base64.EncodeToUtf8(bytes, encoded[1..], out _, out int length);
        encoded[0] = encoded[length + 1] = (byte)'"';
        _bytes.Advance(length + 2);
        return this;
    }

    /// <summary>Adds a list.</summary>
    public JsonText List<T>(IEnumerable<T> items, Action<JsonText, T> add)
    {
        string separator = "[";
        foreach (T item in items)
        {
            Raw(separator);
            add(this, item);
            separator = ",";
        }

        return Raw(separator == "[" ? "[]" : "]");
    }
}
