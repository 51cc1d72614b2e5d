using System.Text;

namespace Netcd.CommandLine.Settings;

/// <summary>Reads the text of a file that people edit: UTF-8 with or without a byte-order mark, or UTF-16 and UTF-32 with one.</summary>
internal static class SettingsFile
{
    private const long MaxBytes = 16 * 1024 * 1024;

    /// <summary>The whole text.</summary>
    /// <exception cref="SettingsFileException">The file cannot be read, is larger than 16 MiB or is no text.</exception>
    public static string ReadText(string path)
    {
        try
        {
            // The size of a pipe or device is not known beforehand.
            using var reader = new StreamReader(path);
            var read = new StringBuilder();
            char[] piece = new char[4096];
            while (reader.Read(piece) is > 0 and var count && read.Append(piece, 0, count).Length <= MaxBytes)
            {
            }

            string text = read.Length <= MaxBytes ? read.ToString()
                : throw new SettingsFileException($"open {path}: configuration file is larger than {MaxBytes} bytes");

            // Invalid bytes have been replaced, and UTF-16 without a mark has zeros.
            int bad = text.AsSpan().IndexOfAny('\uFFFD', '\0');
            return bad < 0 ? text : throw new SettingsFileException(
                "the file is not valid UTF-8; save it in that encoding", 1 + text.AsSpan(0, bad).Count('\n'));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SettingsFileException(Directory.Exists(path) ? $"read {path}: is a directory" : $"open {path}: {Reason(e)}", 0, e);
        }
    }

    /// <summary>Returns the password in a file, without final line breaks. Only white space counts as empty.</summary>
    /// <inheritdoc cref="ReadText"/>
    public static string ReadPassword(string path) => ReadText(path) is var text && string.IsNullOrWhiteSpace(text)
        ? ""
        : text.Replace("\r\n", "\n", StringComparison.Ordinal).TrimEnd('\r', '\n');

    private static string Reason(Exception e) => e switch
    {
        FileNotFoundException or DirectoryNotFoundException => "no such file or directory",
        UnauthorizedAccessException => "permission denied",
        _ => e.Message,
    };
}
