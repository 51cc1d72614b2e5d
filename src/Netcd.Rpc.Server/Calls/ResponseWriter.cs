using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Netcd.Rpc.Http2;
using Netcd.Rpc.Http2.Frames;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Calls;

/// <summary>
/// Writes the response of one call: messages go straight into the buffer of the stream. One writer at a time, which claims the response
/// from <see cref="CallLifetime"/> for each message.
/// </summary>
internal sealed partial class ResponseWriter(RpcCall call, Http2Stream stream, CallLifetime lifetime, CallSettings settings)
{
    private State _state;

    /// <summary>Whether messages are sent compressed, as the client's are.</summary>
    public bool IsCompressed
    {
        get => _state.IsCompressed;
        set => _state.IsCompressed = value;
    }

    /// <summary>Whether at least one message or the headers have been written.</summary>
    public bool HasStarted => _state.HasStarted;

    /// <summary>Bytes of the last message; of several alike, of each.</summary>
    public int MessageSize => _state.MessageSize;

    /// <summary>How many messages were written last.</summary>
    public int MessageCount => _state.MessageCount;

    /// <summary>The last message while the interceptors see it; of one written in pieces the last piece.</summary>
    public ReadOnlySpan<byte> Message => _state.Message.Span;

    /// <summary>Begins the next call.</summary>
    public void Reset()
    {
        _state = default;
        _state.HttpStatus = StatusCodes.Status200OK;
    }

    /// <summary>Sets another status of HTTP than 200, for a call that is refused.</summary>
    public void SetHttpStatus(int status) => _state.HttpStatus = status;

    /// <summary>Adds a header, if the response has not started.</summary>
    public void AddHeader(string name, string value)
    {
        if (!_state.HasStarted && lifetime.TryEnter())
        {
            (_state.Headers ??= []).Add(new(name, value));
            lifetime.Leave();
        }
    }

    /// <summary>Adds a header to the end of the response.</summary>
    public void AddTrailer(string name, string value)
    {
        if (lifetime.TryEnter())
        {
            (_state.Trailers ??= []).Add(new(name, value));
            lifetime.Leave();
        }
    }

    /// <summary>Claims the response and reserves a message behind its prefix.</summary>
    /// <exception cref="RpcException">The message is above the send limit.</exception>
    public Span<byte> BeginMessage(int size)
    {
        CheckSize(size);
        int frame = size + MessageFrame.PrefixSize;
        if (!lifetime.TryEnter())
        {
            // The call is over: the message goes nowhere.
            _state.IsDiscarding = true;
            _state.Reserved = new byte[frame];
            return _state.Reserved.Span[MessageFrame.PrefixSize..];
        }

        Start();
        _state.Reserved = _state.IsCompressed ? new byte[frame] : stream.Output.GetMemory(frame)[..frame];
        return _state.Reserved.Span[MessageFrame.PrefixSize..];
    }

    /// <summary>Writes a message of the reserved size.</summary>
    public void EndMessage() => EndMessage(_state.Reserved.Length - MessageFrame.PrefixSize);

    /// <summary>Writes a message of at most the reserved size.</summary>
    public void EndMessage(int written)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)written, (uint)(_state.Reserved.Length - MessageFrame.PrefixSize), nameof(written));
        MessageFrame.WritePrefix(_state.Reserved.Span, written);
        EndMessages(_state.Reserved[..(MessageFrame.PrefixSize + written)], 1, written);
    }

    /// <summary>Reserves several messages of one size. The result begins with the prefix of the first one.</summary>
    public Span<byte> BeginMessages(int count, int size)
    {
        BeginMessage(checked((count * (size + MessageFrame.PrefixSize)) - MessageFrame.PrefixSize));
        return _state.Reserved.Span;
    }

    /// <summary>Writes the messages that <see cref="BeginMessages"/> has reserved.</summary>
    public void EndMessages(int count, int size)
    {
        Span<byte> all = _state.Reserved.Span;
        for (int i = 0; i < count; i++)
        {
            MessageFrame.WritePrefix(all[(i * (size + MessageFrame.PrefixSize))..], size);
        }

        EndMessages(_state.Reserved, count, size);
    }

    /// <summary>Sends what has been written and waits until the client's window and the response buffer have room again.</summary>
    /// <exception cref="OperationCanceledException">The call is over.</exception>
    public ValueTask FlushAsync(bool drains = false)
    {
        if (!_state.HasStarted)
        {
            if (!lifetime.TryEnter())
            {
                return ValueTask.FromException(lifetime.OverException());
            }

            Start();
            lifetime.Leave();
        }

        if (lifetime.IsOver)
        {
            return ValueTask.FromException(lifetime.OverException());
        }

        stream.Output.Drains = drains;
        ValueTask<FlushResult> flush = stream.Output.FlushAsync();
        if (!flush.IsCompletedSuccessfully)
        {
            return AwaitFlush(flush);
        }

        return IsOver(flush.Result) ? ValueTask.FromException(lifetime.OverException()) : default;
    }

    /// <summary>Ends the response with a status. For whoever has claimed the end of the call.</summary>
    public void End(RpcStatus status)
    {
        if (_state.IsInPieces)
        {
            stream.Connection.Reset(stream, ResetCodeOf(status));
            return;
        }

        ResponseTrailers trailers = ResponseTrailers.Of(status, _state.Trailers);
        if (_state.HasStarted)
        {
            stream.Connection.EndResponse(stream, trailers);
        }
        else
        {
            stream.Connection.EndResponse(stream, Head(), trailers);
        }
    }

    /// <summary>The same while the handler may still wait for a flush.</summary>
    public void Abort(AbortReason reason)
    {
        // Trailers cannot pass data that waits for the client's window, or follow a part of a message.
        if (!_state.IsFlushing && !_state.IsInPieces)
        {
            End(reason.Status);
        }
        else if (reason.EndsConnection)
        {
            // Only a closed connection means "unavailable" to a client, which then repeats reads and resumes watches.
            stream.Connection.Abort();
        }
        else
        {
            stream.Connection.Reset(stream, ResetCodeOf(reason.Status));
        }
    }

    /// <summary>
    /// Clients report CANCEL as "canceled". etcd's Go client then repeats any unary call, even a write, and ends its
    /// watches permanently. After INTERNAL_ERROR, it fails the call and resumes the watches.
    /// </summary>
    private static Http2Error ResetCodeOf(RpcStatus status) =>
        status.Code is RpcStatusCode.Canceled or RpcStatusCode.DeadlineExceeded
            ? Http2Error.Cancel
            : Http2Error.InternalError;

    private void CheckSize(long size)
    {
        if (size > settings.MaxSendMessageSize)
        {
            throw new RpcException(RpcStatusCode.ResourceExhausted, $"grpc: trying to send message larger than max ({size} vs. {settings.MaxSendMessageSize})");
        }
    }

    private void Start()
    {
        if (_state.HasStarted)
        {
            return;
        }

        if (_state.IsCompressed)
        {
            (_state.Headers ??= []).Add(new("grpc-encoding", "gzip"));
        }

        stream.ResponseHead = Head();
        _state.HasStarted = true;
    }

    private ResponseHead Head() => ResponseHead.Of(_state.HttpStatus, stream.Head.ContentType!, _state.Headers);

    /// <summary>Writes what was reserved: framed messages of one size.</summary>
    private void EndMessages(ReadOnlyMemory<byte> framed, int count, int size)
    {
        _state.Reserved = default;
        if (_state.IsDiscarding)
        {
            _state.IsDiscarding = false;
            return;
        }

        if (_state.IsCompressed)
        {
            for (int i = 0; i < count; i++)
            {
                WriteCompressed(framed.Span.Slice((i * (size + MessageFrame.PrefixSize)) + MessageFrame.PrefixSize, size));
            }
        }
        else
        {
            stream.Output.Advance(framed.Length);
        }

        Notify(framed.Slice(MessageFrame.PrefixSize, size), size, count);
        lifetime.Leave();
    }

    private void Notify(ReadOnlyMemory<byte> message, int size, int count)
    {
        _state.Message = message;
        _state.MessageSize = size;
        _state.MessageCount = count;
        call.OnMessageSent();
        _state.Message = default;
    }

    private async ValueTask AwaitFlush(ValueTask<FlushResult> flush)
    {
        _state.IsFlushing = true;
        FlushResult result = await flush;
        _state.IsFlushing = false;
        if (IsOver(result))
        {
            throw lifetime.OverException();
        }
    }

    private bool IsOver(FlushResult result) => result.IsCompleted || result.IsCanceled || lifetime.IsOver;

    /// <summary>What one call leaves behind, gone with <see cref="Reset"/>.</summary>
    private struct State
    {
        public int HttpStatus;
        public List<KeyValuePair<string, string>>? Headers;
        public List<KeyValuePair<string, string>>? Trailers;
        public Memory<byte> Reserved;
        public ReadOnlyMemory<byte> Message;
        public int MessageSize;
        public int MessageCount;
        public bool IsCompressed;
        public bool IsDiscarding;
        public bool HasStarted;
        public volatile bool IsInPieces;
        public volatile bool IsFlushing;
    }
}
