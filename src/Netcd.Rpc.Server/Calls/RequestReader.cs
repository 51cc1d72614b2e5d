using System.Buffers;
using System.IO.Pipelines;
using Netcd.Primitives;
using Netcd.Rpc.Http2;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Calls;

/// <summary>Reads the request messages of one call. They are parsed where the connection has put them. One reader at a time.</summary>
internal sealed class RequestReader(RpcCall call, Http2Stream stream, CallLifetime lifetime, CallSettings settings)
{
    // A request up to this size fits into the first window of its stream, and needs no reservation.
    private const int SmallMessage = ReceiveWindow.DefaultSize - MessageFrame.PrefixSize;

    // Flow control bounds small requests only by their compressed size. One that more than doubles therefore needs a
    // reservation, unless it stays within this size.
    private const int SmallInflated = 8 << 10;

    private State _state;

    /// <summary>Whether the client compresses its messages.</summary>
    public bool IsCompressed
    {
        get => _state.IsCompressed;
        set => _state.IsCompressed = value;
    }

    /// <summary>Bytes of the last message after decompression.</summary>
    public int MessageSize => _state.MessageSize;

    /// <summary>The last message until the next read or <see cref="Release"/>; empty when none has arrived.</summary>
    public ReadOnlySequence<byte> Message => _state.HoldsMessage ? _state.Message : default;

    /// <summary>Whether the message is large, before or after decompression.</summary>
    private bool IsLarge => _state.AnnouncedSize > SmallMessage || _state.InflatesLarge;

    /// <summary>Begins the next call.</summary>
    public void Reset() => _state = default;

    /// <summary>The next message of a stream, or its end.</summary>
    /// <exception cref="RpcException">The client broke the protocol or a limit.</exception>
    /// <exception cref="OperationCanceledException">The call is over.</exception>
    public ValueTask<RpcMessage> ReadAsync(bool endsQuietly = false)
    {
        try
        {
            ReleaseMessage();
            while (stream.Input.TryRead(out ReadResult result))
            {
                if (TryTake(result, RpcStatusCode.Internal, out RpcMessage message))
                {
                    return new(message);
                }
            }
        }
        catch (Exception e) when (IsGone(e))
        {
            return ValueTask.FromException<RpcMessage>(lifetime.OverException());
        }

        return AwaitMessage(endsQuietly);
    }

    /// <summary>Waits until the client has begun to send or the call is over, and takes nothing.</summary>
    public async ValueTask WaitForFirstByteAsync()
    {
        try
        {
            ReadResult result = await stream.Input.ReadAsync();
            stream.Input.AdvanceTo(result.Buffer.Start);
        }
        catch (Exception e) when (IsGone(e))
        {
            // A client that has left sends nothing more.
        }
    }

    /// <summary>The one message of a call without a request stream, if it has arrived.</summary>
    public bool TryReadSingle(out ReadOnlySequence<byte> request)
    {
        while (!IsLarge && stream.Input.TryRead(out ReadResult result))
        {
            if (TryTakeSingle(result, out request))
            {
                return true;
            }
        }

        request = default;
        return false;
    }

    /// <summary>Waits for the one message of a call without a request stream, and for its memory.</summary>
    /// <exception cref="RpcException">The request is refused or malformed.</exception>
    public async ValueTask<ReadOnlySequence<byte>> ReadSingleAsync()
    {
        ReadOnlySequence<byte> request;
        while (!IsLarge)
        {
            if (TryTakeSingle(await stream.Input.ReadAsync(), out request))
            {
                return request;
            }
        }

        IUploadMemory? memory = await ReserveAsync(Math.Max(_state.AnnouncedSize, SmallMessage));
        await ReceiveAsync(memory);

        // The size of a compressed message is known only after it has been decompressed.
        await (memory?.CompleteAsync(IsCompressed ? settings.MaxReceiveMessageSize : 0) ?? default);
        bool isTaken = TryTakeSingle(await stream.Input.ReadAsync(), out request);
        Invariant.That(isTaken, "a request that has arrived cannot be read");
        await (IsCompressed && memory is not null ? memory.CompleteAsync((int)request.Length) : default);
        return request;
    }

    /// <summary>Waits until the message has memory, and holds the client back meanwhile.</summary>
    private async ValueTask<IUploadMemory?> ReserveAsync(int size)
    {
        if (settings.Resources?.ReserveUploadAsync(call, size) is { } reserving)
        {
            if (!reserving.IsCompleted)
            {
                stream.Connection.HoldUpload(stream);
            }

            _state.Memory = await reserving;
        }

        stream.Connection.AdmitUpload(stream);
        return _state.Memory as IUploadMemory;
    }

    /// <summary>Waits until the message has arrived or never will, and leaves it in the stream.</summary>
    private async ValueTask ReceiveAsync(IUploadMemory? memory)
    {
        bool isOver;
        do
        {
            ReadResult result = await stream.Input.ReadAsync();
            ReadOnlySequence<byte> buffer = result.Buffer;
            isOver = result.IsCompleted || lifetime.IsOver
                || buffer.Length >= MessageFrame.PrefixSize + (long)_state.AnnouncedSize;
            stream.Input.AdvanceTo(buffer.Start, isOver ? buffer.Start : buffer.End);
            memory?.OnArrived((int)buffer.Length);
        }
        while (!isOver);
    }

    /// <summary>
    /// Takes the one message of a call without a request stream. As in grpc-go the handler starts when the message is whole, not when
    /// the client has half-closed; what follows the message is an error if it is there by then, and otherwise never looked at.
    /// </summary>
    /// <returns>False when more has to arrive.</returns>
    private bool TryTakeSingle(ReadResult result, out ReadOnlySequence<byte> request)
    {
        ReadOnlySequence<byte> buffer = result.Buffer;
        request = default;
        if (!TryInflateSmall(buffer) || !TryTake(result, RpcStatusCode.Unknown, out RpcMessage message))
        {
            return false;
        }

        if (message.IsEnd)
        {
            throw new RpcException(RpcStatusCode.Unknown, "EOF");
        }

        if (!_state.MessageEnd.Equals(buffer.End) && !buffer.Slice(_state.MessageEnd).IsEmpty)
        {
            throw new RpcException(RpcStatusCode.Internal, "the client sent more than one message");
        }

        request = message.Payload;
        return true;
    }

    /// <summary>The call has ended, and nobody uses its last message any more. The bytes of the stream go back with the stream.</summary>
    public void Release()
    {
        _state.Memory?.Dispose();
        _state.Memory = null;
        ForgetMessage();
    }

    /// <summary>Decompresses a message that has no reservation, unless it turns out to need one.</summary>
    /// <returns>False if it needs one. It then stays in the stream.</returns>
    private bool TryInflateSmall(in ReadOnlySequence<byte> buffer)
    {
        if (!IsCompressed || IsLarge || settings.MaxReceiveMessageSize <= SmallMessage
            || MessageFrame.TryRead(buffer, SmallMessage, out ReadOnlySequence<byte> payload, out _)
                != FrameResult.Compressed)
        {
            return true;
        }

        int limit = (int)Math.Clamp(2 * payload.Length, SmallInflated, SmallMessage);
        RpcStatus? failure = Gzip.Inflate(payload, limit, out byte[] inflated, out _state.InflatedSize);
        _state.Inflated = failure is null ? inflated : null;
        _state.InflatesLarge = failure?.Code == RpcStatusCode.ResourceExhausted;
        if (_state.InflatesLarge)
        {
            stream.Input.AdvanceTo(buffer.Start);
        }

        return !_state.InflatesLarge;
    }

    private async ValueTask<RpcMessage> AwaitMessage(bool endsQuietly)
    {
        try
        {
            while (true)
            {
                ReadResult result = await stream.Input.ReadAsync();
                if (TryTake(result, RpcStatusCode.Internal, out RpcMessage message))
                {
                    return message;
                }
            }
        }
        catch (Exception e) when (IsGone(e) && endsQuietly && call.IsOver)
        {
            call.Fail(RpcCall.ClientGone);
            return RpcMessage.End;
        }
        catch (Exception e) when (IsGone(e))
        {
            throw lifetime.OverException();
        }
    }

    // A reset stream, a broken connection: for handlers the call is over.
    private bool IsGone(Exception e) =>
        e is IOException or OperationCanceledException or ObjectDisposedException || (e is InvalidOperationException && lifetime.IsOver);

    /// <summary>Takes the first message out of what has arrived; when it is not all there, marks everything as seen.</summary>
    /// <param name="result">What has arrived.</param>
    /// <param name="truncated">Code for a request that ends inside of a message; grpc-go has two.</param>
    /// <param name="message">The message.</param>
    private bool TryTake(ReadResult result, RpcStatusCode truncated, out RpcMessage message)
    {
        ReadOnlySequence<byte> buffer = result.Buffer;
        if (result.IsCanceled || lifetime.IsOver)
        {
            stream.Input.AdvanceTo(buffer.Start, buffer.End);
            throw lifetime.OverException();
        }

        FrameResult frame = MessageFrame.TryRead(buffer, settings.MaxReceiveMessageSize, out ReadOnlySequence<byte> payload, out uint length);
        if (frame == FrameResult.Incomplete)
        {
            if (!result.IsCompleted)
            {
                _state.AnnouncedSize = (int)length;
                stream.Input.AdvanceTo(buffer.Start, buffer.End);
                message = default;
                return false;
            }

            stream.Input.AdvanceTo(buffer.End);
            message = buffer.IsEmpty ? RpcMessage.End : throw new RpcException(truncated, "unexpected EOF");
            return true;
        }

        _state.MessageEnd = frame is FrameResult.Plain or FrameResult.Compressed ? payload.End : buffer.End;
        _state.HoldsMessage = true;
        message = new RpcMessage(false, Open(frame, payload, length));
        _state.Message = message.Payload;
        _state.MessageSize = (int)message.Payload.Length;
        call.OnMessageReceived();
        return true;
    }

    /// <summary>The bytes of a message, decompressed when needed.</summary>
    private ReadOnlySequence<byte> Open(FrameResult frame, ReadOnlySequence<byte> payload, uint length)
    {
        int limit = settings.MaxReceiveMessageSize;
        switch (frame)
        {
            case FrameResult.Plain:
                return payload;
            case FrameResult.TooLarge:
                throw new RpcException(RpcStatusCode.ResourceExhausted, $"grpc: received message larger than max ({length} vs. {limit})");
            case FrameResult.BadFlag:
                throw new RpcException(RpcStatusCode.Internal, $"grpc: received unexpected payload format {length}");
            default:
                if (!_state.IsCompressed)
                {
                    throw new RpcException(RpcStatusCode.Internal, "grpc: compressed flag set with identity or empty encoding");
                }

                if (_state.Inflated is null)
                {
                    RpcStatus? failure = Gzip.Inflate(payload, limit, out byte[] inflated, out _state.InflatedSize);
                    _state.Inflated = failure is null ? inflated : throw new RpcException(failure.Value);
                }

                return new ReadOnlySequence<byte>(_state.Inflated, 0, _state.InflatedSize);
        }
    }

    private void ReleaseMessage()
    {
        if (!_state.HoldsMessage)
        {
            return;
        }

        SequencePosition end = _state.MessageEnd;
        ForgetMessage();
        stream.Input.AdvanceTo(end);
    }

    // This object outlives the message, and a position would keep its buffer alive without being charged for it.
    private void ForgetMessage()
    {
        (_state.HoldsMessage, _state.Message, _state.MessageEnd) = (false, default, default);
        if (_state.Inflated is { } inflated)
        {
            _state.Inflated = null;
            BytePool.Return(inflated);
        }
    }

    /// <summary>What one call leaves behind, gone with <see cref="Reset"/>.</summary>
    private struct State
    {
        public bool IsCompressed;
        public bool HoldsMessage;
        public bool InflatesLarge;
        public int InflatedSize;
        public int AnnouncedSize;
        public IDisposable? Memory;
        public int MessageSize;
        public ReadOnlySequence<byte> Message;
        public SequencePosition MessageEnd;
        public byte[]? Inflated;
    }
}
