using System.Text;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Commands;

/// <summary>Carries arguments that are not UTF-8 through strings without loss, as <see cref="ByteText"/>.</summary>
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
    public static string Decode(ReadOnlySpan<byte> bytes) => ByteText.FromBytes(bytes);

    /// <summary>Returns the bytes of an argument.</summary>
    /// <exception cref="CommandException">The original bytes are unknown.</exception>
    public static byte[] Encode(string argument)
    {
        // A surrogate that stands for no byte is encoded as a replacement character.
        byte[] bytes = ByteText.ToBytes(argument);
        return bytes.AsSpan().Count("\uFFFD"u8) == argument.AsSpan().Count(Replacement) ? bytes : throw Refusal();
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
