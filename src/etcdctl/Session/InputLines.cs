using System.Text;
using System.Text.Unicode;
using Netcd.CommandLine.Commands;

namespace Netcd.Etcdctl.Session;

/// <summary>Reads standard input line by line, never more than is asked for.</summary>
internal static class InputLines
{
    /// <summary>The next line without its end; null when there is no complete line.</summary>
    public static string? Read(Stream input)
    {
        var bytes = new List<byte>();
        while (true)
        {
            int next = input.ReadByte();
            if (next < 0)
            {
                return null;
            }

            if (next == '\n')
            {
                return ArgumentBytes.Decode([.. bytes]);
            }

            bytes.Add((byte)next);
        }
    }

    /// <summary>The next line without its end; what there is when the input ends before.</summary>
    public static string ReadUpToEnd(Stream input)
    {
        var bytes = new List<byte>();
        for (int next = input.ReadByte(); next is >= 0 and not '\n'; next = input.ReadByte())
        {
            bytes.Add((byte)next);
        }

        return DecodePassword([.. bytes]).TrimEnd('\r');
    }

    /// <summary>All of it.</summary>
    public static byte[] ReadAll(Stream input)
    {
        using var all = new MemoryStream();
        input.CopyTo(all);
        return all.ToArray();
    }

    /// <summary>Refuses other encodings, because they would silently result in a different password.</summary>
    private static string DecodePassword(ReadOnlySpan<byte> line) => Utf8.IsValid(line) && !line.Contains((byte)0)
        ? Encoding.UTF8.GetString(line).TrimStart('\uFEFF')
        : throw CommandException.BadArguments("the password on standard input is not UTF-8: save its file as UTF-8");
}
