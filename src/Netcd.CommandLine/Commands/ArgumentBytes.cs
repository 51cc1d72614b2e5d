using System.Buffers;
using System.Text;

namespace Netcd.CommandLine.Commands;

/// <summary>
/// Carries arguments that are not UTF-8 through strings without loss. Each invalid byte becomes one unpaired surrogate
/// from U+DC80 to U+DCFF, which valid UTF-8 never decodes to.
/// </summary>
internal static class ArgumentBytes
{
    private const int Escape = 0xDC00;
    private const char Replacement = '\uFFFD';

    /// <summary>
    /// Returns the arguments of this process with the bytes that the runtime replaced when it decoded them. If the
    /// system does not provide them, <see cref="Encode"/> refuses an argument that may have lost bytes.
    /// </summary>
    /// <param name="arguments">The arguments as the runtime passed them to the program.</param>
    public static string[] Recover(string[] arguments)
    {
        if (OperatingSystem.IsWindows() || Array.TrueForAll(arguments, static argument => Ascii.IsValid(argument)))
        {
            return arguments;
        }

        // The arguments come last, after the program and the arguments of its host.
        List<string> all = ReadCommandLine();
        return all.Count > arguments.Length
            ? [.. all[^arguments.Length..]]
            : [.. arguments.Select(static argument => argument.Replace(Replacement, (char)Escape))];
    }

    /// <summary>Decodes UTF-8 so that <see cref="Encode"/> returns the same bytes, even if they are invalid.</summary>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        while (!bytes.IsEmpty)
        {
            bool isValid = Rune.DecodeFromUtf8(bytes, out Rune rune, out int length) == OperationStatus.Done;
            text.Append(isValid ? rune.ToString() : char.ToString((char)(Escape + bytes[0])));
            bytes = bytes[(isValid ? length : 1)..];
        }

        return text.ToString();
    }

    /// <summary>Returns the bytes of an argument.</summary>
    /// <exception cref="CommandException">The original bytes are unknown.</exception>
    public static byte[] Encode(string argument)
    {
        var bytes = new ArrayBufferWriter<byte>(argument.Length + 1);
        for (ReadOnlySpan<char> rest = argument; !rest.IsEmpty;)
        {
            if (Rune.DecodeFromUtf16(rest, out Rune rune, out int length) == OperationStatus.Done)
            {
                bytes.Advance(rune.EncodeToUtf8(bytes.GetSpan(rune.Utf8SequenceLength)));
            }
            else
            {
                bytes.Write([rest[0] - Escape is >= 0x80 and <= 0xFF and int raw ? (byte)raw : throw Refusal()]);
            }

            rest = rest[length..];
        }

        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Returns whether an argument is valid text, as paths, user names and passwords must be.</summary>
    public static bool IsText(string argument) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(argument)) == argument;

    /// <summary>Refuses arguments that are not valid text. The message omits them: one may be a password.</summary>
    /// <exception cref="CommandException">One of them is not.</exception>
    public static void RequireText(IEnumerable<string> arguments)
    {
        if (!arguments.All(IsText))
        {
            throw Refusal();
        }
    }

    private static CommandException Refusal() => CommandException.BadArguments(
        "an argument is not valid UTF-8, and binary data is not supported in this position. Convert it to UTF-8");

    private static List<string> ReadCommandLine()
    {
        var words = new List<string>();
        try
        {
            ReadOnlySpan<byte> rest = File.ReadAllBytes("/proc/self/cmdline");
            for (int end; (end = rest.IndexOf((byte)0)) >= 0; rest = rest[(end + 1)..])
            {
                words.Add(Decode(rest[..end]));
            }

            return words;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
