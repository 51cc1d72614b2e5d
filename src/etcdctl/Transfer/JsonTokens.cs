using System.Text;
using System.Text.Json;
using Netcd.CommandLine.Commands;

namespace Netcd.Etcdctl.Transfer;

/// <summary>
/// Reads the tokens of consecutive JSON values from UTF-8, or UTF-16 with a mark. It works by tokens instead of lines,
/// because <c>get -w json</c> prints all keys on one line, and jq spreads one key over several.
/// </summary>
internal sealed class JsonTokens
{
    private const int MaxTokenBytes = 64 << 20;

    private readonly Stream _input;
    private JsonReaderState _state = new(new JsonReaderOptions { AllowMultipleValues = true });
    private byte[] _buffer = new byte[64 << 10];
    private byte[] _text = [];
    private int _start;
    private int _end;
    private int _textLength;
    private bool _isFinal;

    public JsonTokens(Stream input)
    {
        _end = input.ReadAtLeast(_buffer.AsSpan(0, 2), 2, throwOnEndOfStream: false);
        (_input, _end) = _buffer.AsSpan(0, _end) switch
        {
            [0xff, 0xfe] => (FromUtf16(isBigEndian: false), 0),
            [0xfe, 0xff] => (FromUtf16(isBigEndian: true), 0),
            [0xef, 0xbb] when input.ReadByte() == 0xbf => (input, 0),
            [0x1f, 0x8b] => throw Error("the input is compressed: run `gunzip -c FILE | etcdctl import -`"),
            [0, 0] => throw Error("the input is not JSON: read a snapshot with `etcdctl export --from FILE`"),
            [0, _] or [_, 0] => throw Error("the input is not UTF-8 and has no byte order mark: save it as UTF-8"),
            _ => (input, _end),
        };

        Stream FromUtf16(bool isBigEndian) => Encoding.CreateTranscodingStream(
            input, new UnicodeEncoding(isBigEndian, false, throwOnInvalidBytes: true), Encoding.UTF8, leaveOpen: true);
    }

    /// <summary>The type of the current token, which is <see cref="JsonTokenType.None"/> at the end.</summary>
    public JsonTokenType Type { get; private set; }

    /// <summary>The line of the current token.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>The unescaped content of the current token.</summary>
    public Span<byte> Text => _text.AsSpan(0, _textLength);

    /// <summary>Returns an error about a line of the input.</summary>
    public static CommandException Error(long line, string problem) =>
        new(ExitCode.InvalidInput, $"line {line}: {problem}. Nothing was imported");

    /// <summary>Returns an error about the current token.</summary>
    public CommandException Error(string problem) => Error(Line, problem);

    /// <summary>Moves to the next token.</summary>
    /// <exception cref="CommandException">The input is not valid JSON.</exception>
    public JsonTokenType Next()
    {
        try
        {
            while (!TryRead() && !_isFinal)
            {
                Fill();
            }

            return Type;
        }
        catch (JsonException) when (_isFinal)
        {
            throw Error("the input is cut short in the middle of a JSON object");
        }
        catch (JsonException e)
        {
            string cause = e.Message.Split(" LineNumber:")[0].Replace(" Change the reader options.", "").TrimEnd('.');
            throw Error(e.LineNumber + 1 ?? Line, $"invalid JSON at column {e.BytePositionInLine + 1}: {cause}");
        }
        catch (Exception e) when (e is InvalidOperationException or DecoderFallbackException)
        {
            throw Error("the text is not valid Unicode: save the file as UTF-8, and use value_base64 for other bytes");
        }
    }

    /// <summary>Moves to the last token of the current value.</summary>
    public void Skip()
    {
        if (Type is JsonTokenType.StartObject or JsonTokenType.StartArray)
        {
            while (Next() is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
            {
                Skip();
            }
        }
    }

    private bool TryRead()
    {
        var reader = new Utf8JsonReader(_buffer.AsSpan(_start.._end), _isFinal, _state);
        Type = reader.Read() ? reader.TokenType : JsonTokenType.None;
        if (Type == JsonTokenType.None && _isFinal && (reader.CurrentDepth > 0
            || reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray))
        {
            throw new JsonException();
        }

        Line += _buffer.AsSpan(_start, (int)reader.BytesConsumed).Count((byte)'\n');
        _start += (int)reader.BytesConsumed;
        _state = reader.CurrentState;
        _textLength = reader.ValueSpan.Length;
        _text = _text.Length < _textLength ? new byte[_buffer.Length] : _text;
        if (Type is JsonTokenType.String or JsonTokenType.PropertyName)
        {
            _textLength = reader.CopyString(_text);
        }
        else
        {
            reader.ValueSpan.CopyTo(_text);
        }

        return Type != JsonTokenType.None;
    }

    private void Fill()
    {
        Span<byte> rest = _buffer.AsSpan(_start.._end);
        if (rest.Length == _buffer.Length)
        {
            _buffer = rest.Length < MaxTokenBytes ? new byte[2 * rest.Length] : throw Error("a value exceeds 64 MiB");
        }

        rest.CopyTo(_buffer);
        Span<byte> free = _buffer.AsSpan(rest.Length);
        int read = _input.ReadAtLeast(free, free.Length, throwOnEndOfStream: false);
        (_start, _end, _isFinal) = (0, rest.Length + read, read == 0);
    }
}
