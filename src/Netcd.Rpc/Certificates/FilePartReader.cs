using System.Formats.Asn1;
using System.Text;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// Splits a file into its PEM blocks and DER values, which may have been joined from files in different encodings. It
/// reads every block that Go reads. Only comments are skipped: anything else is returned as a part with a problem.
/// </summary>
internal sealed class FilePartReader
{
    private const string Begin = "-----BEGIN ";
    private const string End = "-----END ";
    private const string Dashes = "-----";
    private const string CutShort = "is cut short or lacks its END line";

    // These are white space and the bytes of the byte order marks of UTF-8 and UTF-16.
    private const string Blanks = " \t\r\f\u00EF\u00BB\u00BF\u00FE\u00FF";

    // Latin-1 has one character for each byte, so an index applies to both the bytes and the text.
    private readonly byte[] _bytes;
    private readonly string _text;
    private readonly List<FilePart> _parts = [];
    private int _at;
    private int _line = 1;

    private FilePartReader(byte[] bytes) => (_bytes, _text) = (bytes, Encoding.Latin1.GetString(bytes));

    /// <summary>Returns the parts in the order of the file.</summary>
    public static IReadOnlyList<FilePart> Read(byte[] content)
    {
        // Without its zeros, PEM in UTF-16 is ASCII, even if only one of several joined files has that encoding.
        bool isWide = content.AsSpan().IndexOf("-\0B\0E\0G\0I\0N"u8) >= 0
            || content.AsSpan().IndexOf("-\0\0\0B\0\0\0E\0\0\0G"u8) >= 0;
        var reader = new FilePartReader(isWide ? Array.FindAll(content, static each => each != 0) : content);
        while (reader._at < reader._text.Length)
        {
            reader.ReadNext();
        }

        return reader._parts;
    }

    private static bool IsBinary(ReadOnlySpan<char> text) => text.ContainsAnyInRange('\0', '\b');

    private static FilePart Decode(int line, string label, string body)
    {
        string[] lines = body.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        string[] headers = [.. lines.TakeWhile(static each => each.Contains(':'))];
        if (headers.Prepend(label).Any(static each => each.Contains("ENCRYPTED", StringComparison.Ordinal)))
        {
            return new(line, label, [], FilePart.HasPassword);
        }

        byte[] data = new byte[body.Length];
        return Convert.TryFromBase64String(string.Concat(lines.Skip(headers.Length)), data, out int length)
            ? new(line, label, data[..length])
            : new(line, label, [], "is not valid base64");
    }

    private void ReadNext()
    {
        ReadOnlySpan<char> rest = _text.AsSpan(_at).TrimStart(Blanks);
        _at = _text.Length - rest.Length;
        if (rest.StartsWith(Begin, StringComparison.Ordinal))
        {
            ReadBlock();
        }
        else if (rest is ['0', ..] && IsBinary(rest[..Math.Min(rest.Length, 16)])
            && AsnDecoder.TryReadEncodedValue(
                _bytes.AsSpan(_at), AsnEncodingRules.DER, out _, out _, out _, out int length))
        {
            _parts.Add(new(_line, null, _bytes[_at..(_at + length)]));
            Advance(length);
        }
        else
        {
            ReadText(rest);
        }
    }

    /// <summary>Reads to the end of the line, or to a block that begins in it.</summary>
    private void ReadText(ReadOnlySpan<char> rest)
    {
        int stop = rest.IndexOfAny('\n', '-');
        while (stop >= 0 && rest[stop] == '-' && !rest[stop..].StartsWith(Begin, StringComparison.Ordinal))
        {
            stop = rest[(stop + 1)..].IndexOfAny('\n', '-') is >= 0 and var next ? stop + 1 + next : -1;
        }

        ReadOnlySpan<char> text = stop < 0 ? rest : rest[..stop];
        int length = stop < 0 ? rest.Length : stop + 1;
        if (stop >= 0 && rest[stop] == '-')
        {
            if (text.TrimStart("# \t").IsEmpty)
            {
                // The block is commented out.
                length = rest.IndexOf('\n') is >= 0 and var end ? end : rest.Length;
            }
            else if (Blanks.Contains(text[^1]))
            {
                length = stop;
            }
            else
            {
                AddProblem("has a BEGIN in the middle of a line");
            }
        }

        // Some programs end a text file with a zero byte.
        if ((IsBinary(text) && text is not "\0") || text is ['0', >= '\u0081' and <= '\u0084', ..])
        {
            AddProblem("is neither PEM nor complete DER");
        }
        else if (text.StartsWith(End, StringComparison.Ordinal))
        {
            AddProblem("has an END line without a BEGIN line");
        }
        else if (stop < 0 && !text.IsEmpty && Begin.AsSpan().StartsWith(text))
        {
            AddProblem(CutShort);
        }

        Advance(length);
    }

    private void ReadBlock()
    {
        int name = _at + Begin.Length;
        int size = _text.AsSpan(name).IndexOf(Dashes, StringComparison.Ordinal);
        if (size < 0 || _text.AsSpan(name, size).Contains('\n'))
        {
            AddProblem("has an incomplete BEGIN line");
            Advance(Begin.Length);
            return;
        }

        string label = _text.Substring(name, size);
        string last = End + label + Dashes;
        int body = name + size + Dashes.Length;
        int end = _text.IndexOf(Dashes, body, StringComparison.Ordinal);
        bool isComplete = end >= 0 && _text.AsSpan(end).StartsWith(last, StringComparison.Ordinal);
        _parts.Add(isComplete ? Decode(_line, label, _text[body..end]) : new(_line, label, [], CutShort));
        Advance((isComplete ? end + last.Length : end >= 0 ? end : _text.Length) - _at);
    }

    /// <summary>Adds a problem, unless it only continues the previous one.</summary>
    private void AddProblem(string problem)
    {
        if (_parts is not [.., { Problem: not null }])
        {
            _parts.Add(new(_line, null, [], problem));
        }
    }

    private void Advance(int length)
    {
        _line += _text.AsSpan(_at, length).Count('\n');
        _at += length;
    }
}
