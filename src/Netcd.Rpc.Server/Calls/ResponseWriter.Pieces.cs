using System.Buffers;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Calls;

// Large messages that are made piece by piece, and compressed ones. Clients that send compressed requests get compressed responses, as from
// grpc-go's servers.
internal sealed partial class ResponseWriter
{
    // Compression needs the whole message in memory. gRPC allows any message of a call to be sent uncompressed.
    private const int MaxCompressedSize = 16 << 20;
    private const int PiecesPerSlice = 16;

    /// <summary>Sends a message that is made while it is sent. On a call that ends meanwhile the rest is not made.</summary>
    /// <exception cref="RpcException">The message is above the send limit.</exception>
    public async ValueTask WriteInPiecesAsync(long size, IMessagePieces pieces)
    {
        CheckSize(size);
        if (_state.IsCompressed && size <= MaxCompressedSize)
        {
            await WriteCompressedAsync((int)size, pieces);
            return;
        }

        long left = MessageFrame.PrefixSize + size;
        for (int piece = 0; left > 0; piece++)
        {
            if (piece > 0 && stream.Connection.Backlog.Wait(isPiece: true) is { } room)
            {
                await room;
            }
            else if (piece % PiecesPerSlice == PiecesPerSlice - 1)
            {
                await Task.Yield();
            }

            if (!TryWritePiece(pieces, (int)size, ref left))
            {
                return;
            }

            try
            {
                await FlushAsync();
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    private bool TryWritePiece(IMessagePieces pieces, int size, ref long left)
    {
        if (!lifetime.TryEnter())
        {
            return false;
        }

        int prefix = 0;
        if (left > size)
        {
            Start();
            _state.IsInPieces = true;
            prefix = MessageFrame.PrefixSize;
            MessageFrame.WritePrefix(stream.Output.GetSpan(prefix), size);
            stream.Output.Advance(prefix);
        }

        pieces.WriteNext(stream.Output);
        ReadOnlyMemory<byte> written = stream.Output.Unflushed;
        CheckPiece(written.Length - prefix, left - prefix, size);
        left -= written.Length;
        if (left == 0)
        {
            _state.IsInPieces = false;
            Notify(pieces.Summary.IsEmpty ? written[prefix..] : pieces.Summary, size, 1);
        }

        lifetime.Leave();
        return true;
    }

    /// <summary>Sends a message that is made piece by piece. Its compressed size has to be known first, so it is sent when all of it is there.</summary>
    private async ValueTask WriteCompressedAsync(int size, IMessagePieces pieces)
    {
        using var gzip = new GzipWriter();
        var piece = new ArrayBufferWriter<byte>();
        for (int left = size; left > 0; left -= piece.WrittenCount)
        {
            piece.ResetWrittenCount();
            pieces.WriteNext(piece);
            gzip.Write(piece.WrittenSpan);
            CheckPiece(piece.WrittenCount, left, size);
        }

        if (!lifetime.TryEnter())
        {
            return;
        }

        Start();
        WriteFrame(gzip.Finish());
        Notify(pieces.Summary.IsEmpty ? piece.WrittenMemory : pieces.Summary, size, 1);
        lifetime.Leave();
        try
        {
            await FlushAsync();
        }
        catch (OperationCanceledException)
        {
            // The call is over, as its token says.
        }
    }

    /// <summary>Appends a message. Only while the response is claimed.</summary>
    private void WriteCompressed(ReadOnlySpan<byte> message)
    {
        using var gzip = new GzipWriter();
        gzip.Write(message);
        WriteFrame(gzip.Finish());
    }

    private void WriteFrame(ReadOnlySpan<byte> compressed)
    {
        Span<byte> target = stream.Output.GetSpan(MessageFrame.PrefixSize + compressed.Length);
        MessageFrame.WritePrefix(target, compressed.Length, isCompressed: true);
        compressed.CopyTo(target[MessageFrame.PrefixSize..]);
        stream.Output.Advance(MessageFrame.PrefixSize + compressed.Length);
    }

    private static void CheckPiece(int written, long left, int size)
    {
        if (written <= 0 || written > left)
        {
            throw new InvalidOperationException($"the pieces of a message do not have the {size} bytes that were announced");
        }
    }
}
