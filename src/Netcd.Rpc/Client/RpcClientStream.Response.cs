using System.Buffers;
using System.IO.Pipelines;
using System.Net.Http.Headers;
using Netcd.Primitives;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Client;

// The response: headers, messages, trailers.
internal sealed partial class RpcClientStream
{
    private SequencePosition _messageEnd;
    private bool _holdsMessage;
    private Stream? _responseBody;
    private byte[]? _rented;

    /// <summary>Whether large messages get arrays of their own, instead of ones from the pool.</summary>
    internal bool AllocatesLargeMessages { get; set; }

    /// <summary>The array that holds exactly the last large message, if it is not from the pool.</summary>
    internal byte[]? LargeMessage { get; private set; }

    private async ValueTask<PipeReader> OpenAsync()
    {
        HttpResponseMessage response = _response = await _sent.ConfigureAwait(false);
        if (ResponseMetadata.StatusOf(response.Headers) is { } status)
        {
            // Trailers-only: the first headers are the last ones.
            Trailers = ResponseMetadata.Of(response.Headers);
            if (!status.IsOK)
            {
                throw Failure(status, null);
            }
        }
        else if (ResponseMetadata.WhyNotGrpc(response) is { } broken)
        {
            throw Failure(broken, null);
        }

        _responseBody = await response.Content.ReadAsStreamAsync(_cancellation.Token).ConfigureAwait(false);
        return PipeReader.Create(_responseBody, new StreamPipeReaderOptions(bufferSize: 16 * 1024));
    }

    /// <summary>Returns the length of a large uncompressed message of which only the start has arrived.</summary>
    private int? LengthIfLarge(ReadOnlySequence<byte> buffer) =>
        MessageFrame.TryRead(buffer, _channel.Options.MaxReceiveMessageSize, out _, out uint length)
            == FrameResult.Incomplete
        && length > BytePool.MaxSharedSize && length <= Array.MaxLength && new SequenceReader<byte>(buffer).IsNext(0)
            ? (int)length
            : null;

    /// <summary>Reads the rest of a message into one array, which spares the pipe thousands of segments.</summary>
    private async ValueTask<RpcMessage> ReadLargeAsync(ReadOnlySequence<byte> start, int length)
    {
        byte[] whole = AllocatesLargeMessages ? GC.AllocateUninitializedArray<byte>(length) : BytePool.Rent(length);
        start.Slice(MessageFrame.PrefixSize).CopyTo(whole);
        Memory<byte> rest = whole.AsMemory(((int)start.Length - MessageFrame.PrefixSize)..length);
        _reader!.AdvanceTo(start.End);
        int count = await _responseBody!
            .ReadAtLeastAsync(rest, rest.Length, throwOnEndOfStream: false, _cancellation.Token).ConfigureAwait(false);
        if (count < rest.Length)
        {
            return Finish(isWhole: false);
        }

        // The array is recorded only now, because disposing during the read would return it to the pool too early.
        (LargeMessage, _rented) = AllocatesLargeMessages ? (whole, null) : ((byte[]?)null, whole);
        return new RpcMessage(false, new ReadOnlySequence<byte>(whole, 0, length));
    }

    private bool TryTake(ReadResult result, out RpcMessage message)
    {
        ReadOnlySequence<byte> buffer = result.Buffer;
        int limit = _channel.Options.MaxReceiveMessageSize;
        FrameResult frame = MessageFrame.TryRead(buffer, limit, out ReadOnlySequence<byte> payload, out uint length);
        switch (frame)
        {
            case FrameResult.Incomplete:
                message = default;
                _reader!.AdvanceTo(buffer.Start, buffer.End);
                return false;
            case FrameResult.TooLarge:
                throw Failure(new(RpcStatusCode.ResourceExhausted, $"grpc: received message larger than max ({length} vs. {limit})"), null);
            case FrameResult.BadFlag:
                throw Failure(new(RpcStatusCode.Internal, $"grpc: received unexpected payload format {length}"), null);
            case FrameResult.Compressed:
                payload = Inflate(payload, limit);
                _messageEnd = buffer.GetPosition(MessageFrame.PrefixSize + (long)length);
                break;
            default:
                _messageEnd = payload.End;
                break;
        }

        _holdsMessage = true;
        message = new RpcMessage(false, payload);
        return true;
    }

    private ReadOnlySequence<byte> Inflate(ReadOnlySequence<byte> payload, int limit)
    {
        string? encoding = _response!.Headers.TryGetValues("grpc-encoding", out IEnumerable<string>? values) ? values.FirstOrDefault() : null;
        if (encoding != "gzip")
        {
            throw Failure(new(RpcStatusCode.Internal, $"grpc: Decompressor is not installed for grpc-encoding \"{encoding}\""), null);
        }

        if (Gzip.Inflate(payload, limit, out byte[] inflated, out int size) is { } failure)
        {
            throw Failure(failure, null);
        }

        _rented = inflated;
        return new ReadOnlySequence<byte>(inflated, 0, size);
    }

    private RpcMessage Finish(bool isWhole)
    {
        HttpResponseHeaders trailers = _response!.TrailingHeaders;
        RpcStatus status = ResponseMetadata.StatusOf(_response.Headers)
            ?? ResponseMetadata.StatusOf(trailers)
            ?? new(RpcStatusCode.Internal, "server closed the stream without sending trailers");
        if (Trailers.Count == 0)
        {
            Trailers = ResponseMetadata.Of(trailers);
        }

        if (status.IsOK && !isWhole)
        {
            status = new(RpcStatusCode.Internal, "unexpected EOF");
        }

        _status = status;
        return status.IsOK ? RpcMessage.End : throw Failure(status, null);
    }

    private void ReleaseMessage()
    {
        if (_holdsMessage)
        {
            _holdsMessage = false;
            _reader!.AdvanceTo(_messageEnd);
        }

        if (_rented is { } rented)
        {
            _rented = null;
            BytePool.Return(rented);
        }
    }
}
