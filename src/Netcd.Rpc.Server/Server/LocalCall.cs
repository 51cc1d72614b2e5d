using System.Buffers.Binary;
using Netcd.Primitives;
using Netcd.Rpc.Client;
using Netcd.Rpc.Http2.Hpack;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Server;

/// <summary>
/// The caller's side of a call on a <see cref="LocalChannel"/>. One task may write while another reads. A response is
/// read in parts, so a large one is never in memory as a whole. Disposing cancels a call that is still open.
/// </summary>
internal sealed class LocalCall : IDisposable
{
    private const int MinBuffer = 16 << 10;

    private readonly LocalStream _stream;
    private readonly CancellationTokenRegistration _onCanceled;
    private readonly ITimer? _deadline;
    private byte[] _buffer = [];
    private int _start;
    private int _end;
    private bool _hasBegunReading;

    public LocalCall(LocalStream stream, string path, RpcCallOptions options)
    {
        _stream = stream;
        if (!TryFill(stream.Head, path, options))
        {
            stream.Leave(new RpcException(RpcStatusCode.ResourceExhausted, "the headers of the request are too large"));
        }

        _onCanceled = options.Cancellation.UnsafeRegister(
            static (state, token) =>
                ((LocalStream)state!).Leave(new OperationCanceledException("context canceled", token)),
            stream);
        if (options.Timeout > TimeSpan.Zero)
        {
            _deadline = stream.Clock.CreateTimer(
                _ => stream.Leave(new RpcException(RpcStatusCode.DeadlineExceeded, "context deadline exceeded")),
                null, options.Timeout.Value, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Sends a request message, and waits while the handler has not read enough of the earlier ones.</summary>
    /// <param name="message">The message.</param>
    /// <param name="isLast">Whether no other message follows.</param>
    /// <returns>False if the call is over. A read then reports its outcome.</returns>
    public async ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> message, bool isLast = false)
    {
        int size = MessageFrame.PrefixSize + message.Length;
        byte[] frame = BytePool.Rent(size);
        MessageFrame.WritePrefix(frame, message.Length);
        message.CopyTo(frame.AsMemory(MessageFrame.PrefixSize));
        int sent = 0;
        while (sent < size && await _stream.ReserveAsync(size - sent) is > 0 and var count)
        {
            _stream.Send(frame.AsSpan(sent, count), isLast && sent + count == size);
            sent += count;
        }

        BytePool.Return(frame);
        return sent == size;
    }

    /// <summary>Tells the handler that no other message follows.</summary>
    public void CompleteWrites() => _stream.Send([], isLast: true);

    /// <summary>Waits for the next response message, which the caller must then consume completely.</summary>
    /// <returns>The size of the message, or null if the call has ended successfully.</returns>
    /// <exception cref="RpcException">The call has failed.</exception>
    /// <exception cref="OperationCanceledException">The caller's token was canceled.</exception>
    public async ValueTask<int?> BeginMessageAsync()
    {
        if (!_hasBegunReading)
        {
            // The handler of a stream may speak first.
            _hasBegunReading = true;
            _stream.Send([], isLast: false);
        }

        if (!await TryBufferAsync(MessageFrame.PrefixSize))
        {
            return null;
        }

        int size = BinaryPrimitives.ReadInt32BigEndian(_buffer.AsSpan(_start + 1));
        Skip(MessageFrame.PrefixSize);
        return size;
    }

    /// <summary>Returns the next bytes of the current message. They are valid until the next read.</summary>
    /// <inheritdoc cref="BeginMessageAsync" path="/exception"/>
    public async ValueTask<ReadOnlyMemory<byte>> PeekAsync(int count) => await TryBufferAsync(count)
        ? _buffer.AsMemory(_start, count)
        : throw new RpcException(RpcStatusCode.Internal, "unexpected EOF");

    /// <summary>Consumes bytes that <see cref="PeekAsync"/> has returned.</summary>
    public void Skip(int count) => _start += count;

    public void Dispose()
    {
        _onCanceled.Dispose();
        _deadline?.Dispose();
        _stream.Close();
        _start = _end;
        MoveTo([]);
    }

    /// <returns>False if the headers exceed the server's limit.</returns>
    private static bool TryFill(RequestHead head, string path, RpcCallOptions options)
    {
        head.Add(new(":method", "POST", HeaderKind.Method));
        head.Add(new(":path", path, HeaderKind.Path));
        head.Add(new("content-type", GrpcContentType.Value, HeaderKind.ContentType));
        if (options.Timeout is { } timeout)
        {
            head.Add(new("grpc-timeout", RpcTimeout.Format(timeout), HeaderKind.GrpcTimeout));
        }

        foreach ((string name, string value) in options.Metadata ?? [])
        {
            // As in grpc-go, metadata cannot set the headers of the protocol, such as the encoding of the responses.
            if (HeaderField.Of(name, value) is
                { Kind: HeaderKind.Regular or HeaderKind.Token or HeaderKind.Authorization } field)
            {
                head.Add(field);
            }
        }

        return !head.IsTooLarge;
    }

    /// <returns>False if the call has succeeded without that many bytes.</returns>
    private async ValueTask<bool> TryBufferAsync(int count)
    {
        while (_end - _start < count)
        {
            if (_buffer.Length - _start < count)
            {
                MoveTo(_buffer.Length < count ? BytePool.Rent(Math.Max(count, MinBuffer)) : _buffer);
            }

            int received = _stream.Receive(_buffer.AsSpan(_end), out Task? more);
            _end += received;
            if (more is not null)
            {
                // An idle watch holds no buffer.
                MoveTo(_start == _end ? [] : _buffer);
                await more;
            }
            else if (received == 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Moves the unread bytes to the start of a buffer, which may be the current one.</summary>
    private void MoveTo(byte[] buffer)
    {
        _buffer.AsSpan(_start.._end).CopyTo(buffer);
        if (buffer != _buffer && _buffer.Length > 0)
        {
            BytePool.Return(_buffer);
        }

        (_buffer, _start, _end) = (buffer, 0, _end - _start);
    }
}
