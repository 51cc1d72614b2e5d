using System.Numerics;
using System.Text.Json;

namespace Netcd.Server.Gateway;

/// <summary>
/// Cuts a body that arrives in pieces into JSON values, at a cost that is linear in its length. It counts brackets to
/// find where a value may end, and leaves validation to <see cref="Utf8JsonReader"/>.
/// </summary>
/// <param name="bodyLength">The length of the body, if it is known.</param>
internal sealed class JsonValueSplitter(long? bodyLength = null)
{
    private byte[] _value = [];
    private int _validated;
    private int _depth;
    private bool _isInString;
    private bool _isEscaped;

    /// <summary>The bytes of the unfinished value.</summary>
    public int Buffered { get; private set; }

    /// <summary>Takes the next bytes of the body, up to the end of a value.</summary>
    /// <param name="piece">The bytes.</param>
    /// <param name="taken">How many of them were taken. Pass the rest again.</param>
    /// <returns>The value, or null if it needs more bytes.</returns>
    /// <exception cref="GatewayException">The body is not JSON.</exception>
    public byte[]? Take(ReadOnlySpan<byte> piece, out int taken)
    {
        int end = FindEnd(piece);
        taken = end < 0 ? piece.Length : end;
        if (Buffered + taken > _value.Length)
        {
            // Other sizes would take the buffer of a usual request into the large object heap.
            long size = BitOperations.RoundUpToPowerOf2((uint)(Buffered + taken));
            Array.Resize(ref _value, (int)Math.Clamp(bodyLength ?? size, Buffered + taken, size));
        }

        piece[..taken].CopyTo(_value.AsSpan(Buffered));
        Buffered += taken;
        if (end >= 0)
        {
            return Finish();
        }

        // A malformed value may never close its brackets. Validating at geometric intervals stays linear.
        if (Buffered > 8L * _validated)
        {
            _validated = Buffered;
            FirstValue(_value.AsSpan(0, Buffered), isWhole: false);
        }

        return null;
    }

    /// <summary>Returns the value in the bytes taken so far, or null if they are only white space.</summary>
    /// <exception cref="GatewayException">The bytes are not JSON, or end inside a value.</exception>
    public byte[]? Finish()
    {
        byte[] buffer = _value;
        ReadOnlySpan<byte> text = buffer.AsSpan(0, Buffered);
        (_value, Buffered, _validated, _depth) = ([], 0, 0, 0);
        ReadOnlySpan<byte> value = FirstValue(text, isWhole: true);
        return value.IsEmpty ? null : value.Length == buffer.Length ? buffer : value.ToArray();
    }

    /// <summary>Returns the first value of a text, or nothing if it has none yet. The rest is not examined.</summary>
    /// <exception cref="GatewayException">The text is not JSON, or it is whole and ends inside the value.</exception>
    public static ReadOnlySpan<byte> FirstValue(ReadOnlySpan<byte> text, bool isWhole)
    {
        // Only a number needs the end of the text to be complete. Any other value that is cut short is no syntax error.
        ReadOnlySpan<byte> value = text.TrimStart(" \t\r\n"u8);
        bool isFinal = isWhole && value is [(byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..];
        var reader = new Utf8JsonReader(value, isFinal, new(new() { MaxDepth = JsonToProto.MaxDepth }));
        try
        {
            return reader.Read() && reader.TrySkip() ? value[..(int)reader.BytesConsumed]
                : isWhole && !value.IsEmpty ? throw new GatewayException("unexpected EOF")
                : default;
        }
        catch (JsonException e)
        {
            throw new GatewayException($"invalid JSON at line {e.LineNumber + 1}, column {e.BytePositionInLine + 1}");
        }
    }

    /// <summary>Returns the position after the bracket that closes the value, or -1.</summary>
    private int FindEnd(ReadOnlySpan<byte> piece)
    {
        for (int at = 0; at < piece.Length; at++)
        {
            byte symbol = piece[at];
            if (_isEscaped)
            {
                _isEscaped = false;
            }
            else if (symbol == '"')
            {
                _isInString = !_isInString;
            }
            else if (_isInString)
            {
                _isEscaped = symbol == '\\';
                if (!_isEscaped)
                {
                    // Nearly all of a large body is one string.
                    int plain = piece[at..].IndexOfAny((byte)'"', (byte)'\\');
                    at = plain < 0 ? piece.Length : at + plain - 1;
                }
            }
            else if (symbol is (byte)'{' or (byte)'[')
            {
                _depth++;
            }
            else if (symbol is (byte)'}' or (byte)']' && --_depth <= 0)
            {
                return at + 1;
            }
        }

        return -1;
    }
}
