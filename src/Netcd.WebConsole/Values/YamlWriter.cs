using System.Text;
using System.Text.RegularExpressions;
using Netcd.Primitives.GoText;

namespace Netcd.WebConsole.Values;

/// <summary>
/// Writes YAML that means the same in versions 1.1 and 1.2. The text has only printable characters and line breaks, so
/// it is safe for a terminal and survives being copied from one.
/// </summary>
internal sealed partial class YamlWriter
{
    /// <summary>Indentation can make the text many times longer than its source.</summary>
    private const int MaxLength = 16 << 20;

    /// <summary>Parsers look only 1,024 characters ahead for the colon after a key.</summary>
    private const int LongestImplicitKey = 1000;

    private readonly StringBuilder _text = new();
    private bool _continuesLine;

    /// <summary>Whether the text became too long and must not be used.</summary>
    public bool IsTooLong => _text.Length > MaxLength;

    /// <summary>Returns a string as a scalar of one line. Each escape sequence of Go is also one of YAML.</summary>
    public static string Scalar(string text) =>
        Plain().IsMatch(text) && !Keyword().IsMatch(text) ? text : GoQuote.Quote(text);

    /// <summary>Returns a string as a key, without the colon.</summary>
    public static string Key(string name) =>
        Scalar(name) is var key && Encoding.UTF8.GetByteCount(key) > LongestImplicitKey ? "? " + key : key;

    public override string ToString() => _text.ToString();

    /// <summary>Writes the name of a field. Its value must follow.</summary>
    public void BeginField(string name, int depth)
    {
        string key = Key(name);
        Indent(depth).Append(key);
        if (key[0] == '?')
        {
            _text.Append('\n');
            Indent(depth);
        }

        _text.Append(':');
    }

    /// <summary>Writes the dash of an item in a list. Its value must follow.</summary>
    public void BeginItem(int depth) => Indent(depth).Append('-');

    /// <summary>Begins a value of several lines. In an item, the first of them follows the dash.</summary>
    /// <returns>The position to pass to <see cref="CancelEmptyBlock"/>.</returns>
    public int BeginBlock(bool isItem)
    {
        _continuesLine = isItem;
        return _text.Append(isItem ? ' ' : '\n').Length;
    }

    /// <summary>Takes back the beginning of a block if nothing followed it. Another value must then follow.</summary>
    /// <returns>Whether the block was empty.</returns>
    public bool CancelEmptyBlock(int start)
    {
        if (_text.Length > start)
        {
            return false;
        }

        _text.Length--;
        _continuesLine = false;
        return true;
    }

    /// <summary>Writes a value that is already YAML.</summary>
    public void WriteLiteral(string value) => _text.Append(' ').Append(value).Append('\n');

    /// <summary>Writes a string. Each of its lines gets a line, because files are read and compared that way.</summary>
    public void WriteText(string text, int depth)
    {
        bool endsLine = text.EndsWith('\n');
        string[] lines = (endsLine ? text[..^1] : text).Split('\n');
        if (text.Contains('\n') && FitsLiteralBlock(lines))
        {
            WriteLiteral(endsLine ? "|" : "|-");
            foreach (string line in lines)
            {
                (line.Length == 0 ? _text : Indent(depth + 1)).Append(line).Append('\n');
            }
        }
        else if (lines.Length == 1)
        {
            WriteLiteral(Scalar(text));
        }
        else
        {
            WriteQuotedLines(lines, endsLine, depth);
        }
    }

    /// <summary>A literal block has no escapes, and its first line sets its indentation.</summary>
    private static bool FitsLiteralBlock(string[] lines) =>
        lines[0] is [not ' ', ..] && lines[^1].Length > 0
        && lines.All(static line => line.EnumerateRunes().All(GoQuote.IsPrintable));

    /// <summary>A backslash at the end of a line makes a parser skip the line break and the spaces after it.</summary>
    private void WriteQuotedLines(string[] lines, bool endsLine, int depth)
    {
        string opening = " \"\\\n";
        foreach (string line in lines)
        {
            _text.Append(opening);
            Indent(depth + 1).Append(line.StartsWith(' ') ? "\\" : "").Append(GoQuote.Quote(line).AsSpan()[1..^1]);
            opening = "\\n\\\n";
        }

        _text.Append(endsLine ? "\\n\"\n" : "\"\n");
    }

    private StringBuilder Indent(int depth)
    {
        // Without indentation, the rest of a text that is too long grows only in proportion to its source.
        int width = _continuesLine || IsTooLong ? 0 : depth * 2;
        _continuesLine = false;
        return _text.Append(' ', width);
    }

    [GeneratedRegex(@"^[A-Za-z_/][A-Za-z0-9_./@+-]*\z")]
    private static partial Regex Plain();

    [GeneratedRegex(@"^(true|false|yes|no|on|off|null|y|n)\z", RegexOptions.IgnoreCase)]
    private static partial Regex Keyword();
}
