using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Rpc.Names;

/// <summary>Sends DNS queries that .NET's resolver does not support, and reads their responses (RFC 1035).</summary>
internal static class DnsQuery
{
    private const string Malformed = "the answer of the name server is malformed";
    private const int MaxNameBytes = 255;
    private const int Success = 0;
    private const int NoSuchName = 3;
    private static readonly string[] Codes = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];

    /// <summary>Returns the response of the first server that knows whether the name exists.</summary>
    /// <exception cref="IOException">No server does.</exception>
    public static byte[] Send(string name, byte type, ResolverSettings settings)
    {
        byte[] question = Question(name, type);
        string problem = "no name server is configured";
        for (int attempt = 0; attempt < settings.Attempts; attempt++)
        {
            foreach (IPEndPoint server in settings.Servers)
            {
                try
                {
                    byte[] answer = NameServer.Ask(server, question, settings.Timeout);
                    int code = answer[3] & 0xf;
                    if (code is Success or NoSuchName)
                    {
                        return answer;
                    }

                    string text = code < Codes.Length ? Codes[code] : $"with code {code}";
                    problem = $"name server {server} answers {text}";
                }
                catch (Exception e) when (e is SocketException or IOException)
                {
                    problem = $"name server {server}: {e.Message}";
                }
            }
        }

        throw new IOException(problem);
    }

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

    private static byte[] Question(string name, byte type)
    {
        var message = new List<byte>();
        message.AddRange(RandomNumberGenerator.GetBytes(2));
        message.AddRange([1, 0, 0, 1, 0, 0, 0, 0, 0, 0]);
        foreach (string label in name.TrimEnd('.').Split('.'))
        {
            byte[] bytes = Encoding.ASCII.GetBytes(label);
            message.Add((byte)Math.Min(bytes.Length, 63));
            message.AddRange(bytes.Take(63));
        }

        message.AddRange([0, 0, type, 0, 1]);
        return [.. message];
    }
}
