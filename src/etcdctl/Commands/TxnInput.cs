using Netcd.CommandLine.Commands;

namespace Netcd.Etcdctl.Commands;

/// <summary>Reads the sections of a transaction, each of which ends with an empty line or with the input.</summary>
internal sealed class TxnInput(Stream input)
{
    private readonly byte[] _buffer = new byte[64 * 1024];
    private ReadOnlyMemory<byte> _unread;
    private bool _isFirstLine = true;

    /// <summary>Whether the input ended before the empty line of a section.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Whether more text has already arrived. It does not wait, because the input may stay open.</summary>
    public bool HasMoreText => _unread.Span.IndexOfAnyExcept(" \t\r\n"u8) >= 0;

    /// <summary>Returns the lines of the next section.</summary>
    /// <exception cref="CommandException">The input is in UTF-16, or a line ends ambiguously.</exception>
    public IEnumerable<string> ReadSection()
    {
        while (!HasEnded && ReadLine() is { Length: > 0 } line)
        {
            yield return line;
        }
    }

    private string ReadLine()
    {
        var line = new List<byte>();
        int end;
        while ((end = _unread.Span.IndexOf((byte)'\n')) < 0 && !HasEnded)
        {
            line.AddRange(_unread.Span);
            _unread = _buffer.AsMemory(0, input.Read(_buffer));
            HasEnded = _unread.IsEmpty;
        }

        line.AddRange(_unread.Span[..Math.Max(end, 0)]);
        _unread = _unread[(end + 1)..];
        if (_isFirstLine && line is [0xff, 0xfe, ..] or [0xfe, 0xff, ..])
        {
            throw new CommandException(ExitCode.InvalidInput, "the transaction is in UTF-16; save its file as UTF-8");
        }

        int byteOrderMark = _isFirstLine && line is [0xef, 0xbb, 0xbf, ..] ? 3 : 0;
        _isFirstLine = false;
        return Trim(ArgumentBytes.Decode([.. line.Skip(byteOrderMark)]));
    }

    /// <summary>etcd also drops a wide space from the last word, and so acts on another key or value.</summary>
    private static string Trim(string line)
    {
        string text = line.Trim();
        char next = line.TrimStart().ElementAtOrDefault(text.Length);
        return next == default || ShellWords.IsBlank(next) || text is [.., '"' or '\'']
            ? text
            : throw new CommandException(
                ExitCode.InvalidInput,
                $"this line ends with the space U+{(int)next:X4}; remove it, or put its word in quotes: {text}");
    }
}
