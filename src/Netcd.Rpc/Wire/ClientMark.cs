using System.Buffers.Binary;

namespace Netcd.Rpc.Wire;

/// <summary>
/// The HTTP/2 setting by which a server recognizes netcd's clients before it accepts their connection. Other servers
/// ignore it (RFC 9113, section 6.5.2). It grants no permission.
/// </summary>
internal static class ClientMark
{
    /// <summary>The identifier of the setting, from the range for experiments.</summary>
    public const ushort Setting = 0xF0CD;

    private const int FrameHeaderSize = 9;
    private const int SettingSize = 6;

    // The preface, and the first byte of the length of the SETTINGS frame that must follow it.
    private static ReadOnlySpan<byte> Start => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0"u8;

    /// <summary>Adds the setting to the start of a connection. The runtime has no option for that.</summary>
    public static ReadOnlyMemory<byte> AddTo(ReadOnlyMemory<byte> firstWrite)
    {
        ReadOnlySpan<byte> bytes = firstWrite.Span;
        int payload = Start.Length - 1 + FrameHeaderSize;
        if (bytes.Length < payload || !bytes.StartsWith(Start))
        {
            return firstWrite;
        }

        byte[] marked = [.. bytes[..payload], Setting >> 8, Setting & 0xFF, 0, 0, 0, 1, .. bytes[payload..]];
        Span<byte> length = marked.AsSpan(Start.Length);
        int newLength = BinaryPrimitives.ReadUInt16BigEndian(length) + SettingSize;
        BinaryPrimitives.WriteUInt16BigEndian(length, (ushort)newLength);
        return marked;
    }
}
