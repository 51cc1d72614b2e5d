using System.Buffers;
using System.IO.Compression;
using Netcd.Primitives;

namespace Netcd.Rpc.Wire;

/// <summary>Decompression of one message, bounded by the message limit: a small input cannot grow without end.</summary>
internal static class Gzip
{
    private const int FirstGuess = 4096;

    // GZipStream takes the end of its input for the end of the data. This gzip member is appended to each payload, and
    // its content comes out only if all members before it were complete.
    private static readonly byte[] EndMember = Compress(EndMark);

    private static ReadOnlySpan<byte> EndMark => "\u0001end\u0001end\u0001end\u0001end\u0001end\u0001end"u8;

    /// <summary>Inflates a payload.</summary>
    /// <param name="payload">One or more gzip members.</param>
    /// <param name="limit">Largest result in bytes.</param>
    /// <param name="inflated">A pooled array with the result; the caller returns it to <see cref="BytePool"/>. Empty on failure.</param>
    /// <param name="length">Bytes of the result.</param>
    /// <returns>Null, or why the call fails, in the words of grpc-go.</returns>
    public static RpcStatus? Inflate(in ReadOnlySequence<byte> payload, int limit, out byte[] inflated, out int length)
    {
        byte[] input = new byte[payload.Length + EndMember.Length];
        payload.CopyTo(input);
        EndMember.CopyTo(input, payload.Length);
        long allowed = (long)limit + EndMark.Length;
        using var source = new MemoryStream(input, writable: false);
        using var gzip = new GZipStream(source, CompressionMode.Decompress);
        inflated = BytePool.Rent((int)Math.Clamp(payload.Length * 2, FirstGuess, Math.Max(limit, FirstGuess)));
        length = 0;
        try
        {
            while (true)
            {
                if (length == inflated.Length)
                {
                    Grow(ref inflated, length);
                }

                // One byte above the limit is enough to know that there is too much.
                int read = gzip.Read(inflated, length, (int)Math.Min(inflated.Length - length, allowed + 1 - length));
                if (read == 0)
                {
                    bool isComplete = inflated.AsSpan(0, length).EndsWith(EndMark);
                    length -= isComplete ? EndMark.Length : throw new InvalidDataException("unexpected EOF");
                    return null;
                }

                length += read;
                if (length > allowed)
                {
                    return Discard(ref inflated, new(RpcStatusCode.ResourceExhausted, $"grpc: received message after decompression larger than max ({limit + 1L} vs. {limit})"));
                }
            }
        }
        catch (InvalidDataException e)
        {
            return Discard(ref inflated, new(RpcStatusCode.Internal, $"grpc: failed to decompress the message: {e.Message}"));
        }
    }

    private static byte[] Compress(ReadOnlySpan<byte> content)
    {
        var member = new MemoryStream();
        using (var gzip = new GZipStream(member, CompressionLevel.Optimal))
        {
            gzip.Write(content);
        }

        return member.ToArray();
    }

    private static void Grow(ref byte[] buffer, int length)
    {
        byte[] larger = BytePool.Rent(checked(buffer.Length * 2));
        buffer.AsSpan(0, length).CopyTo(larger);
        BytePool.Return(buffer);
        buffer = larger;
    }

    private static RpcStatus Discard(ref byte[] buffer, RpcStatus status)
    {
        BytePool.Return(buffer);
        buffer = [];
        return status;
    }
}
