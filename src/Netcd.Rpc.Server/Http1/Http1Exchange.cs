using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http;

namespace Netcd.Rpc.Http1;

/// <summary>
/// The simple requests of one connection, one after the other, as the features that handlers know from Kestrel. Belongs to the handler while that
/// runs, otherwise to the connection's loop; <see cref="ClientLeft"/> and <see cref="Abort"/> are for any thread.
/// </summary>
internal sealed class Http1Exchange : HttpRequestFeatures
{
    private readonly DateHeader _date;
    private readonly Socket _socket;
    private readonly ResponseOutput _output;
    private readonly BufferedBody _body = new();
    private readonly HeaderList _responseHeaders = new();
    private readonly Lock _lock = new();
    private readonly HttpRequestContext _context;
    private CancellationTokenSource? _aborted;
    private bool _hasLeft;
    private bool _isAborted;

    private bool _hasStarted;

    public Http1Exchange(Socket socket, HttpApplication application, DateHeader date)
        : base(application, "HTTP/1.1")
    {
        _date = date;
        _socket = socket;
        Remote = DualStack.Unmap(socket.RemoteEndPoint) as IPEndPoint;
        _output = new ResponseOutput(socket);
        _context = new HttpRequestContext(Features);
    }

    public override IPEndPoint? Remote { get; }

    /// <summary>The request that is served; the connection reads it.</summary>
    public Http1Request Received { get; } = new();

    /// <summary>Whether the connection ends with this response. Set by any thread, never unset.</summary>
    public bool IsLast
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public override string Scheme { get; set; } = "http";

    public override string Method
    {
        get => Received.Method;
        set => throw new NotSupportedException();
    }

    public override string Path
    {
        get => Received.Path;
        set => throw new NotSupportedException();
    }

    public override string QueryString
    {
        get => Received.Query;
        set => throw new NotSupportedException();
    }

    public override string RawTarget
    {
        get => Received.Target;
        set => throw new NotSupportedException();
    }

    public override bool HasStarted => _hasStarted;

    public override PipeWriter Writer
    {
        get
        {
            Start(isEmpty: false);
            return _output;
        }
    }

    public override PipeReader Reader => _body;

    public override CancellationToken RequestAborted
    {
        get
        {
            lock (_lock)
            {
                if (_aborted is null)
                {
                    _aborted = new CancellationTokenSource();
                    if (_hasLeft)
                    {
                        _aborted.Cancel();
                    }
                }

                return _aborted.Token;
            }
        }

        set => throw new NotSupportedException();
    }

    public override long? MaxRequestBodySize
    {
        get => _body.Limit;
        set => _body.Limit = value;
    }

    protected override IHeaderDictionary RequestHeaders => Received.Headers;

    protected override IHeaderDictionary ResponseHeaders => _responseHeaders;

    public override void Abort()
    {
        _isAborted = true;
        _socket.Dispose();
    }

    /// <summary>Whether the listener says that answering takes microseconds.</summary>
    public bool IsShort() => _context.Application.IsShort(_context);

    /// <summary>Makes everything ready for the request that was received.</summary>
    public void Begin()
    {
        lock (_lock)
        {
            _aborted = null;
        }

        StatusCode = StatusCodes.Status200OK;
        ReasonPhrase = null;
        _hasStarted = false;
        _responseHeaders.Clear();
        _output.Reset();
        _body.Reset(Received.Body);
    }

    /// <summary>Runs the handler. Does not throw; what the task throws is for <see cref="Fail"/>.</summary>
    public ValueTask RunHandler() => _context.Application.Start(_context);

    /// <summary>Answers for a handler that threw.</summary>
    public void Fail(Exception exception) => _context.Application.Fail(_context, exception);

    /// <summary>Sends what the handler has not flushed.</summary>
    /// <returns>Whether the connection can take another request.</returns>
    public async ValueTask<bool> EndAsync()
    {
        Start(isEmpty: true);
        return !_isAborted && await _output.EndAsync() && !IsLast;
    }

    /// <summary>The client has closed its side.</summary>
    public void ClientLeft()
    {
        CancellationTokenSource? aborted;
        lock (_lock)
        {
            _hasLeft = true;
            aborted = _aborted;
        }

        // The handler's callbacks run on other threads.
        _ = aborted?.CancelAsync();
    }

    /// <summary>Releases the buffers; the connection has ended.</summary>
    public void Release() => _output.Release();

    private void Start(bool isEmpty)
    {
        if (_hasStarted)
        {
            return;
        }

        _hasStarted = true;
        if (isEmpty && _responseHeaders.ContentLength is null)
        {
            _responseHeaders.ContentLength = 0;
        }

        bool isLast = IsLast || ResponseHeadWriter.EndsConnection(_responseHeaders);
        if (isLast)
        {
            IsLast = true;
        }

        ResponseHeadWriter.Write(_output, Method, StatusCode, ReasonPhrase, _responseHeaders, isLast, _date.Current);
    }
}
