using System.Buffers;
using System.Text;

namespace Netcd.Rpc.Wire;

/// <summary>The percent-encoding of <c>grpc-message</c>: printable ASCII without '%' stays, every other UTF-8 byte becomes %XX.</summary>
internal static class StatusText
{
    private static readonly SearchValues<char> Plain = SearchValues.Create(
        " !\"#$&'()*+,-./0123456789:;<=>?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[\\]^_`abcdefghijklmnopqrstuvwxyz{|}~");

    /// <summary>Text as it goes into the header; the same object when nothing needs a change.</summary>
    public static string Encode(string text) => text.AsSpan().ContainsAnyExcept(Plain)
        ? string.Concat(Encoding.UTF8.GetBytes(text).Select(b => Plain.Contains((char)b) ? $"{(char)b}" : $"%{b:X2}"))
        : text;

    /// <summary>Text of a header. A '%' without two hexadecimal digits stays as it is, as the protocol demands.</summary>
    public static string Decode(string header) => Uri.UnescapeDataString(header);
}
