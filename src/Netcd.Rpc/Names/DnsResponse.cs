using System.Buffers.Binary;
using System.Text;

namespace Netcd.Rpc.Names;

/// <summary>Reads the records in a DNS response (RFC 1035).</summary>
internal static class DnsResponse
{
    private const string Malformed = "the answer of the name server is malformed";
    private const int MaxNameBytes = 255;

    /// <summary>Reads the records of one type from a response.</summary>
    /// <param name="answer">The response.</param>
    /// <param name="type">The record type.</param>
    /// <param name="read">Reads the record whose data is at an offset.</param>
    /// <exception cref="IOException">The response is malformed.</exception>
    public static List<T> Records<T>(byte[] answer, byte type, Func<int, T> read)
    {
        try
        {
            int offset = 12;
            for (int questions = Number(answer, 4); questions > 0; questions--)
            {
                Name(answer, ref offset);
                offset += 4;
            }

            var found = new List<T>();
            for (int records = Number(answer, 6); records > 0; records--)
            {
                Name(answer, ref offset);
                if (Number(answer, offset) == type)
                {
                    found.Add(read(offset + 10));
                }

                offset += 10 + Number(answer, offset + 8);
            }

            return found;
        }
        catch (ArgumentOutOfRangeException)
        {
            throw new IOException(Malformed);
        }
    }

    /// <summary>Reads a 16-bit number.</summary>
    public static int Number(byte[] message, int at) => BinaryPrimitives.ReadUInt16BigEndian(message.AsSpan(at));

    /// <summary>
    /// Reads a name, which may end in a pointer back into the message. Pointer loops are refused. So are names above
    /// the standard's limit, because every two-byte pointer to one would allocate it again.
    /// </summary>
    public static string Name(byte[] message, ref int offset)
    {
        Span<byte> name = stackalloc byte[MaxNameBytes];
        int? after = null;
        for (int jumps = 0, size = 0; jumps < MaxNameBytes; jumps++)
        {
            int length = message.AsSpan(offset, 1)[0];
            if (length >= 0xc0)
            {
                after ??= offset + 2;
                offset = Number(message, offset) & 0x3fff;
                continue;
            }

            if (length == 0)
            {
                offset = after ?? offset + 1;
                return Encoding.ASCII.GetString(name[..Math.Max(size - 1, 0)]);
            }

            if (size + length + 1 >= MaxNameBytes)
            {
                break;
            }

            message.AsSpan(offset + 1, length).CopyTo(name[size..]);
            name[size + length] = (byte)'.';
            size += length + 1;
            offset += length + 1;
        }

        throw new IOException(Malformed);
    }
}
