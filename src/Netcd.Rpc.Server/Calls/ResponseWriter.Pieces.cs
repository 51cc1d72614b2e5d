using System.Buffers;
using Netcd.Primitives;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Calls;

// Large messages that are made piece by piece, and compressed ones. Clients that send compressed requests get compressed responses, as from
// grpc-go's servers.
internal sealed partial class ResponseWriter
{
    // Compression needs the whole message in memory. gRPC allows any message of a call to be sent uncompressed,
    // so a message is sent that way if it is larger than this or if the memory for responses is short.
    private const int MaxCompressedSize = 16 << 20;
    private const int PiecesPerSlice = 16;

    // A compressor is much larger than such a message, so the message is collected and then compressed in one step.
    private const int MaxCollectedSize = 64 << 10;

    /// <summary>Sends a message that is made while it is sent. On a call that ends meanwhile the rest is not made.</summary>
    /// <exception cref="RpcException">The message is above the send limit.</exception>
    public ValueTask WriteInPiecesAsync(long size, IMessagePieces pieces)
    {
        CheckSize(size);
        return _state.IsCompressed && size <= MaxCompressedSize
            ? SendCompressedAsync((int)size, pieces)
            : SendAsync((int)size, pieces);
    }

    private static long CostOfCompressing(long size) => size <= MaxCollectedSize ? size : size + GzipWriter.StateBytes;

    private async ValueTask SendAsync(int size, IMessagePieces pieces)
    {
        long left = (long)MessageFrame.PrefixSize + size;
        for (int piece = 0; left > 0; piece++)
        {
            if (piece > 0 && stream.Connection.WaitForRoom(isPiece: true) is { } room)
            {
                await room;
            }
            else if (piece % PiecesPerSlice == PiecesPerSlice - 1)
            {
                await Task.Yield();
            }

            // A piece may have to be read from the disk.
            await DiskWait.LeaveServingThread();
            if (!TryWritePiece(pieces, size, ref left))
            {
                return;
            }

            try
            {
                await FlushAsync(drains: left > 0);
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

        (int earlier, int prefix) = (stream.Output.Unflushed.Length, 0);
        if (left > size)
        {
            Start();
            _state.IsInPieces = true;
            prefix = MessageFrame.PrefixSize;
            MessageFrame.WritePrefix(stream.Output.GetSpan(prefix), size, isCompressed: pieces is CompressedPieces);
            stream.Output.Advance(prefix);
        }

        pieces.WriteNext(stream.Output);
        ReadOnlyMemory<byte> written = stream.Output.Unflushed[earlier..];
        CheckPiece(pieces, written.Length - prefix, left - prefix, size);
        left -= written.Length;
        if (left == 0)
        {
            _state.IsInPieces = false;
            int plainSize = pieces is CompressedPieces compressed ? compressed.PlainSize : size;
            Notify(pieces.Summary.IsEmpty ? written[prefix..] : pieces.Summary, plainSize, 1);
        }

        lifetime.Leave();
        return true;
    }

    /// <summary>
    /// Compresses a whole message, because its size must be sent first. The budget is charged the cost of that,
    /// and then the memory that is really held while the client reads. Without room, the message is sent as it is.
    /// </summary>
    private async ValueTask SendCompressedAsync(int size, IMessagePieces pieces)
    {
        long charged = CostOfCompressing(size);
        SpareCompressor? spare = settings.Output.TryAdd(charged) ? null : settings.SpareCompressor;

        // Only a call's first message waits, because the waits of a stream would add up.
        bool mayWait = size > MaxCollectedSize && !_state.HasStarted;
        TimeSpan? remaining = lifetime.HasDeadline ? lifetime.TimeRemaining : null;
        if (spare is not null && !(mayWait
            && await spare.TryTakeAsync(settings.Output, charged, remaining, settings.Clock, lifetime.Cancellation)))
        {
            await SendAsync(size, pieces);
            return;
        }

        try
        {
            if (await CompressAsync(size, pieces) is { } compressed)
            {
                settings.Output.Add(compressed.HeldBytes - charged);
                charged = compressed.HeldBytes;
                spare?.Release();
                spare = null;
                await SendAsync(compressed.Size, compressed);
            }
        }
        finally
        {
            settings.Output.Add(-charged);
            spare?.Release();
        }
    }

    /// <returns>Null if the call has ended.</returns>
    private async ValueTask<CompressedPieces?> CompressAsync(int size, IMessagePieces pieces)
    {
        using var gzip = new GzipWriter();
        var plain = new ArrayBufferWriter<byte>();
        ReadOnlyMemory<byte> piece = default;
        for (int left = size; left > 0; left -= piece.Length)
        {
            // Hundreds of streams can compress the same large value, and must leave threads to other calls.
            await settings.Compression.Yield();
            if (lifetime.IsOver)
            {
                return null;
            }

            int earlier = plain.WrittenCount;
            pieces.WriteNext(plain);
            piece = plain.WrittenMemory[earlier..];
            CheckPiece(pieces, piece.Length, left, size);
            if (size > MaxCollectedSize || piece.Length == left)
            {
                gzip.Write(plain.WrittenSpan);
                plain.ResetWrittenCount();
            }
        }

        ReadOnlyMemory<byte> summary = pieces.Summary.IsEmpty ? piece.ToArray() : pieces.Summary;
        return new CompressedPieces(call, gzip.Finish(), size, summary);
    }

    /// <summary>Appends a message. Only while the response is claimed.</summary>
    private void WriteCompressed(ReadOnlySpan<byte> message)
    {
        using var gzip = new GzipWriter();
        gzip.Write(message);
        ReadOnlySpan<byte> compressed = gzip.Finish();
        Span<byte> target = stream.Output.GetSpan(MessageFrame.PrefixSize + compressed.Length);
        MessageFrame.WritePrefix(target, compressed.Length, isCompressed: true);
        compressed.CopyTo(target[MessageFrame.PrefixSize..]);
        stream.Output.Advance(MessageFrame.PrefixSize + compressed.Length);
    }

    private static void CheckPiece(IMessagePieces pieces, int written, long left, int size)
    {
        if ((written == 0 && !pieces.MayPause) || written > left)
        {
            throw new InvalidOperationException($"the pieces of a message do not have the {size} bytes that were announced");
        }
    }
}
