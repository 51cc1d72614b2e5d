using System.IO.Pipelines;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Netcd.Primitives;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Http2;
using Netcd.Rpc.Http2.Frames;
using Netcd.Rpc.Http2.Hpack;

namespace Netcd.Rpc.Server;

/// <summary>
/// Passes the bytes of one <see cref="LocalCall"/> between its caller and its handler. Each direction has the default
/// window of HTTP/2, so a slow side holds the other back as it would on a connection. Thread-safe.
/// </summary>
internal sealed class LocalStream : IStreamHost
{
    private const int Window = ReceiveWindow.DefaultSize;

    [ThreadStatic]
    private static bool _isDelivering;

    private readonly Lock _lock = new();
    private readonly LocalChannel _channel;
    private readonly Http2Stream _stream;
    private TaskCompletionSource? _reader;
    private TaskCompletionSource? _writer;
    private Exception? _failure;
    private int _credit = Window;
    private int _returnedCredit;
    private bool _isClosed;

    public LocalStream(LocalChannel channel)
    {
        _channel = channel;
        _stream = new Http2Stream(this);
        _stream.Open(id: 1, Window, receiveWindow: default);
    }

    /// <summary>Whether this thread runs a handler for a local caller, who cannot notice a timeout meanwhile.</summary>
    public static bool IsDelivering => _isDelivering;

    /// <summary>The headers of the request. Fill them before the handler starts.</summary>
    public RequestHead Head => _stream.Head;

    public IStreamDispatcher Dispatcher => _channel.Dispatcher;

    public TimeProvider Clock => _channel.Clock;

    public IPEndPoint? RemoteEndPoint => null;

    public X509Certificate2? ClientCertificate => null;

    public bool IsTls => false;

    public string Peer => "@";

    /// <summary>Takes credit for up to <paramref name="count"/> request bytes, and waits if there is none.</summary>
    /// <returns>The number of bytes that may be sent, or 0 if the call is over.</returns>
    public async ValueTask<int> ReserveAsync(int count)
    {
        while (true)
        {
            Task room;
            lock (_lock)
            {
                if (_stream.IsOver || _credit > 0)
                {
                    count = _stream.IsOver ? 0 : Math.Min(count, _credit);
                    _credit -= count;
                    return count;
                }

                room = (_writer = NewSignal()).Task;
            }

            await room;
        }
    }

    /// <summary>Passes request bytes on, and starts the handler if that has not happened yet.</summary>
    public void Send(ReadOnlySpan<byte> bytes, bool isLast)
    {
        (bool mayRunHere, bool wasDelivering) = (!DiskWait.MustLeaveThread, _isDelivering);
        _isDelivering = true;
        try
        {
            _stream.Input.Append(bytes, isLast);
            if (TryClaimStart())
            {
                _channel.Dispatcher.StartLocal(_stream, mayRunHere);
            }
        }
        finally
        {
            _isDelivering = wasDelivering;
        }
    }

    /// <summary>Copies the response bytes that have been written, as many as fit.</summary>
    /// <param name="target">Receives the bytes.</param>
    /// <param name="more">If nothing was copied, completes when there is news. Null if the call has succeeded.</param>
    /// <returns>The number of bytes that were copied.</returns>
    /// <exception cref="RpcException">The call has failed.</exception>
    /// <exception cref="OperationCanceledException">The caller has canceled the call.</exception>
    public int Receive(Span<byte> target, out Task? more)
    {
        lock (_lock)
        {
            more = null;
            int count = _failure is null ? Math.Min(target.Length, _stream.Output.Pending.Length) : throw _failure;
            if (count > 0)
            {
                _stream.Output.Pending[..count].CopyTo(target);
                _stream.Output.Sent(count);
            }
            else if (_stream.ResponseTrailers is not { } end)
            {
                more = (_reader = NewSignal()).Task;
            }
            else if (end.Status is { IsOK: false } status)
            {
                throw new RpcException(status) { Trailers = end.Fields ?? [] };
            }

            return count;
        }
    }

    /// <summary>Ends the call for its caller, whose reads then throw, and tells the handler that it has left.</summary>
    public void Leave(Exception failure)
    {
        if (Break(failure))
        {
            _stream.Handler?.ClientLeft();
        }
    }

    /// <summary>Ends the call with an error, as the server does when it stops.</summary>
    public void EndCall(RpcStatus status) => _stream.Handler?.EndCall(status);

    /// <inheritdoc cref="IStreamHandler.IsCallOf"/>
    public bool IsCallOf(Func<string, bool> matches) => _stream.Handler?.IsCallOf(matches) == true;

    /// <summary>Cancels the call if it is open. Its buffers are released once the handler has ended too.</summary>
    public void Close()
    {
        if (!_stream.IsOver)
        {
            Leave(new OperationCanceledException("context canceled"));
        }

        lock (_lock)
        {
            _isClosed = true;
            ReleaseIfUnused();
        }
    }

    public void ReturnCredit(Http2Stream stream, int count)
    {
        lock (_lock)
        {
            _returnedCredit += count;
            if (stream.Upload == UploadState.Admitted && _returnedCredit > 0)
            {
                (_credit, _returnedCredit) = (_credit + _returnedCredit, 0);
                Wake(ref _writer);
            }
        }
    }

    public void HoldUpload(Http2Stream stream)
    {
        // The credit of a large request is withheld until it is admitted, and no other stream shares it.
    }

    public void AdmitUpload(Http2Stream stream)
    {
        lock (_lock)
        {
            stream.Upload = UploadState.Admitted;
            ReturnCredit(stream, 0);
        }
    }

    public Task? WaitForRoom(bool isPiece) => null;

    public ValueTask<FlushResult> FlushStream(Http2Stream stream)
    {
        lock (_lock)
        {
            if (!stream.IsOver)
            {
                stream.Output.FlushedUpTo(0);
                Wake(ref _reader);
            }

            return stream.Output.Wait(stream.IsOver);
        }
    }

    public void WakeWriter(Http2Stream stream)
    {
        lock (_lock)
        {
            stream.Output.Wake();
        }
    }

    public void ReleaseOutput()
    {
        // Only a connection holds its output back while the server starts.
    }

    public void EndResponse(Http2Stream stream, ResponseTrailers trailers)
    {
        lock (_lock)
        {
            if (!stream.IsOver)
            {
                stream.Output.FlushedUpTo(0);
                stream.ResponseTrailers = trailers;
                End();
            }
        }
    }

    public void EndResponse(Http2Stream stream, ResponseHead head, ResponseTrailers trailers) =>
        EndResponse(stream, trailers);

    public void Reset(Http2Stream stream, Http2Error error) => Abort();

    // A connection could only send the code of a reset, but this caller can be told the real cause.
    public void Abort() => Break(new RpcException(_stream.Handler is RpcCall { Status: { IsOK: false } status }
        ? status
        : new RpcStatus(RpcStatusCode.Unavailable, "the server has ended the call")));

    public void HandlerEnded(Http2Stream stream, bool isReusable)
    {
        lock (_lock)
        {
            stream.IsHandlerDone = true;
            stream.Input.Release();
            ReleaseIfUnused();
        }

        _channel.Remove(this);
    }

    // The continuation must not run under the lock, or on the thread that applies entries.
    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static void Wake(ref TaskCompletionSource? signal)
    {
        signal?.SetResult();
        signal = null;
    }

    private bool TryClaimStart()
    {
        lock (_lock)
        {
            if (!_stream.IsUnstarted || _stream.IsOver)
            {
                return false;
            }

            _stream.IsUnstarted = false;
        }

        if (_channel.Add(this) is not { } refusal)
        {
            return true;
        }

        Break(new RpcException(refusal));
        HandlerEnded(_stream, isReusable: false);
        return false;
    }

    /// <returns>Whether the call was open.</returns>
    private bool Break(Exception failure)
    {
        bool wasOpen;
        lock (_lock)
        {
            wasOpen = !_stream.IsOver;
            _failure ??= failure;
            _stream.Output.DropPending();
            End();
        }

        if (wasOpen)
        {
            _stream.Input.Abort();
        }

        return wasOpen;
    }

    private void End()
    {
        _stream.IsOver = true;
        _stream.Output.Wake();
        Wake(ref _reader);
        Wake(ref _writer);
    }

    private void ReleaseIfUnused()
    {
        if (_isClosed && _stream.IsHandlerDone)
        {
            _stream.Output.Release();
        }
    }
}
