using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Netcd.Client.Recipes;

/// <summary>Converts keys to the strings by which a mirror knows them.</summary>
internal static class MirrorKey
{
    /// <summary>
    /// Decodes a key as UTF-8. Each invalid byte becomes the unpaired surrogate U+DC00 plus its value, which no valid
    /// key contains, so different keys never have the same string.
    /// </summary>
    public static string Of(EtcdBytes key)
    {
        ReadOnlySpan<byte> rest = key.Bytes.Span;
        if (Utf8.IsValid(rest))
        {
            return key.ToString();
        }

        var text = new StringBuilder();
        while (!rest.IsEmpty)
        {
            bool isValid = Rune.DecodeFromUtf8(rest, out Rune rune, out int length) == OperationStatus.Done;
            text.Append(isValid ? rune.ToString() : $"{(char)(0xDC00 + rest[0])}");
            rest = rest[(isValid ? length : 1)..];
        }

        return text.ToString();
    }
}
