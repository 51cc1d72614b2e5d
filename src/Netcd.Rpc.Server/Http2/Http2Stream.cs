using Netcd.Rpc.Http2.Hpack;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Http2;

/// <summary>
/// One request and its response on a connection. State that both the connection's loop and the handler touch is guarded by the
/// connection's lock. Objects whose handler has ended serve another request.
/// </summary>
internal sealed class Http2Stream : IThreadPoolWorkItem
{
    /// <summary>What the client may still send on this stream.</summary>
    public ReceiveWindow ReceiveWindow;

    private long _bodyLength;

    public Http2Stream(IStreamHost connection)
    {
        Connection = connection;
        Input = new StreamInput(this);
        Output = new StreamOutput(this);
    }

    public IStreamHost Connection { get; }

    /// <summary>Method, path and headers of the request.</summary>
    public RequestHead Head { get; } = new();

    public StreamInput Input { get; }

    public StreamOutput Output { get; }

    public int Id { get; private set; }

    /// <summary>What the client may still receive on this stream; negative after it has made its windows smaller.</summary>
    public long SendWindow { get; set; }

    /// <summary>What the dispatcher has found for the path, from <see cref="IStreamDispatcher.Start"/> to <see cref="IStreamDispatcher.Run"/>.</summary>
    public object? Endpoint { get; set; }

    /// <summary>The client has sent END_STREAM.</summary>
    public bool HasRequestEnded { get; set; }

    /// <summary>The headers of the response are out.</summary>
    public bool HasSentHead { get; set; }

    /// <summary>Whether the stream waits for its turn to send.</summary>
    public bool IsQueued { get; set; }

    /// <summary>The bytes that <see cref="OutputBacklog"/> counts for this object, even of an earlier request.</summary>
    public int BacklogBytes { get; set; }

    /// <inheritdoc cref="UploadState"/>
    public UploadState Upload { get; set; }

    /// <summary>Whether the handler is still to be started.</summary>
    public bool IsUnstarted { get; set; }

    /// <summary>The handler has ended or was never started.</summary>
    public bool IsHandlerDone { get; set; }

    /// <summary>Whether the object may serve another request.</summary>
    public bool IsReusable { get; set; }

    /// <summary>Reset while its handler ran: the handler still costs something, and the client does not wait for it.</summary>
    public bool IsOrphaned { get; set; }

    /// <summary>Status and headers of the response; null while the handler has not started it.</summary>
    public ResponseHead? ResponseHead { get; set; }

    /// <summary>How the response ends once everything before is sent; null while the handler writes.</summary>
    public ResponseTrailers? ResponseTrailers { get; set; }

    /// <summary>Both sides are done, or one of them has reset the stream. Readable without the lock.</summary>
    public bool IsOver
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The call or exchange that is notified when the client leaves.</summary>
    public IStreamHandler? Handler { get; set; }

    /// <summary>A handler object of an earlier request, to be used again.</summary>
    public IStreamHandler? IdleHandler { get; set; }

    /// <summary>Whether the request is a gRPC call.</summary>
    public bool IsGrpc => GrpcContentType.Matches(Head.ContentType);

    /// <summary>Makes the object ready for a request.</summary>
    public void Open(int id, long sendWindow, ReceiveWindow receiveWindow)
    {
        Id = id;
        _bodyLength = 0;
        SendWindow = sendWindow;
        ReceiveWindow = receiveWindow;
        HasRequestEnded = HasSentHead = IsQueued = IsHandlerDone = IsOrphaned = IsOver = false;
        IsUnstarted = true;
        Upload = UploadState.Admitted;
        ResponseHead = null;
        ResponseTrailers = null;
        Handler = null;
        Endpoint = null;
        Input.Reset();
    }

    /// <summary>Counts bytes of the request body.</summary>
    /// <returns>False if the body contradicts its content length (RFC 9113, section 8.1.1).</returns>
    public bool TryCountBody(int count, bool isLast)
    {
        _bodyLength += count;
        long declared = Head.ContentLength;
        return declared < 0 || (isLast ? _bodyLength == declared : _bodyLength <= declared);
    }

    /// <summary>Runs the handler on a pool thread.</summary>
    public void Execute() => Connection.Dispatcher.Run(this);

    /// <summary>Lets the client send more, if that is permitted and due. Requires the connection's lock.</summary>
    /// <returns>Whether a WINDOW_UPDATE was written.</returns>
    public bool TryUpdateWindow(FrameWriter frames)
    {
        int more = IsOver || HasRequestEnded || Upload != UploadState.Admitted ? 0 : ReceiveWindow.TakeUpdate();
        if (more > 0)
        {
            frames.WriteWindowUpdate(Id, more);
        }

        return more > 0;
    }
}
