using System.Text;
using System.Text.Unicode;
using Netcd.CommandLine.Output;

namespace Netcd.Etcdctl.Output;

/// <summary>Writes a key as a word of a suggested command. No argument can contain a NUL byte.</summary>
internal static class KeyArgument
{
    /// <summary>Returns a printable word that a shell turns into the bytes of the key.</summary>
    public static string Quote(ReadOnlySpan<byte> key)
    {
        string text = Encoding.UTF8.GetString(key);
        return Utf8.IsValid(key) && TerminalText.Printable(text) == text
            ? ShellText.Quote(text)
            : $"$'{string.Concat(key.ToArray().Select(Escape))}'";
    }

    /// <summary>Returns the key as the last argument of a command, where it cannot be taken for a flag.</summary>
    public static string Positional(ReadOnlySpan<byte> key) => (key.StartsWith("-"u8) ? "-- " : "") + Quote(key);

    private static string Escape(byte b) =>
        char.IsAsciiLetterOrDigit((char)b) || b == '/' ? $"{(char)b}" : "\\" + Convert.ToString(b, 8).PadLeft(3, '0');
}
