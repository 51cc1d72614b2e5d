using System.Numerics;

namespace Netcd.Server.Gateway;

/// <summary>
/// Cuts a body that arrives in pieces into JSON values, at a cost that is linear in its length. It counts brackets to
/// find where a value may end, and leaves validation to <see cref="GoJsonScanner"/>.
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
            new GoJsonScanner(_value.AsSpan(0, Buffered)).TryNext(out _, out _, out _);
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
        return new GoJsonScanner(text).TryNext(out int start, out int length, out bool isCut)
            ? (length == buffer.Length ? buffer : text.Slice(start, length).ToArray())
            : isCut ? throw new GatewayException("unexpected EOF") : null;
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
