using Netcd.Rpc.Http2.Frames;

namespace Netcd.Rpc.Http2;

/// <summary>
/// Turns responses into frames as far as the client's windows allow (RFC 9113, section 5.2). Streams that have to wait for a window take
/// turns, a frame each. Under the connection's lock.
/// </summary>
internal sealed class ResponseSender(FrameWriter frames, StreamTable streams, PingPolicy pings, OutputBacklog backlog)
{
    // Response bytes that may wait for the transport; the rest waits in its stream.
    private const int MaxOutput = 128 * 1024;

    private readonly Queue<Http2Stream> _waiting = new();
    private long _window = ReceiveWindow.DefaultSize;

    /// <summary>What the client may receive on a new stream.</summary>
    public int InitialWindow { get; private set; } = ReceiveWindow.DefaultSize;

    /// <summary>The client has changed the window of all streams.</summary>
    /// <exception cref="Http2ConnectionException">One of them gets too large.</exception>
    public void SetInitialWindow(int size)
    {
        int more = size - InitialWindow;
        InitialWindow = size;
        foreach (Http2Stream stream in streams.All)
        {
            stream.SendWindow += more;
            FrameReader.Require(stream.SendWindow <= int.MaxValue, Http2Error.FlowControlError, "SETTINGS");
            Queue(stream);
        }
    }

    /// <summary>The client may receive more on the connection.</summary>
    /// <exception cref="Http2ConnectionException">The increment is none or too much.</exception>
    public void OpenWindow(int more)
    {
        FrameReader.Require(more > 0, Http2Error.ProtocolError, "WINDOW_UPDATE");
        _window += more;
        FrameReader.Require(_window <= int.MaxValue, Http2Error.FlowControlError, "WINDOW_UPDATE");
    }

    /// <summary>The client may receive more on a stream.</summary>
    /// <returns>False when the increment is none or too much.</returns>
    public bool TryOpenWindow(Http2Stream stream, int more)
    {
        if (more <= 0 || stream.SendWindow + more > int.MaxValue)
        {
            return false;
        }

        stream.SendWindow += more;
        Queue(stream);
        return true;
    }

    /// <summary>Sends what a handler has flushed; what has to wait stays in the stream.</summary>
    public void Send(Http2Stream stream)
    {
        if (!stream.HasSentHead && stream.ResponseHead is not null)
        {
            WriteHead(stream, null);
        }

        // While the transport is blocked, the data stays in its stream, where it is counted.
        bool sends = stream.Output.Pending.IsEmpty && !backlog.IsBlocked;
        int sent = sends ? WriteData(stream, stream.Output.Unflushed.Span) : 0;
        stream.Output.FlushedUpTo(sent);
        Queue(stream);
    }

    /// <summary>Ends a response behind what was written before.</summary>
    public void End(Http2Stream stream, ResponseTrailers trailers)
    {
        stream.ResponseTrailers = trailers;
        Send(stream);
        if (stream.Output.Pending.IsEmpty)
        {
            WriteEnd(stream);
        }
    }

    /// <summary>Sends a response that has no body.</summary>
    public void End(Http2Stream stream, ResponseHead head, ResponseTrailers trailers)
    {
        stream.ResponseTrailers = trailers;
        stream.ResponseHead = head;
        WriteHead(stream, trailers);
        EndStream(stream);
    }

    /// <inheritdoc cref="OutputBacklog.CountBlocked"/>
    public void OnBlocked(int bytes) => backlog.CountBlocked(bytes);

    /// <summary>Sends what has waited for a window or for the transport, as far as that is possible now.</summary>
    public void SendWaiting()
    {
        while (_waiting.Count > 0 && _window > 0 && frames.Length < MaxOutput)
        {
            Http2Stream stream = _waiting.Dequeue();
            stream.IsQueued = false;
            if (stream.IsOver)
            {
                backlog.Count(stream, 0);
                continue;
            }

            ReadOnlySpan<byte> pending = stream.Output.Pending;
            stream.Output.Sent(WriteData(stream, pending[..Math.Min(pending.Length, FrameReader.MaxFrame)]));
            Queue(stream);
            if (stream.Output.Pending.IsEmpty && stream.ResponseTrailers is not null)
            {
                WriteEnd(stream);
            }
        }
    }

    private void Queue(Http2Stream stream)
    {
        if (!stream.IsQueued && stream.SendWindow > 0 && !stream.Output.Pending.IsEmpty)
        {
            stream.IsQueued = true;
            _waiting.Enqueue(stream);
        }

        backlog.Count(stream, stream.IsQueued ? stream.Output.Pending.Length : 0);
    }

    private int WriteData(Http2Stream stream, ReadOnlySpan<byte> data)
    {
        long allowed = Math.Min(Math.Min(data.Length, MaxOutput - frames.Length), Math.Min(stream.SendWindow, _window));
        if (allowed > FrameReader.MaxFrame)
        {
            frames.ReserveData((int)allowed);
        }

        int sent = 0;
        while (sent < data.Length)
        {
            int size = (int)Math.Min(Math.Min(data.Length - sent, FrameReader.MaxFrame), Math.Min(stream.SendWindow, _window));
            if (size <= 0 || frames.Length >= MaxOutput)
            {
                break;
            }

            frames.WriteData(stream.Id, data.Slice(sent, size));
            stream.SendWindow -= size;
            _window -= size;
            sent += size;
        }

        if (sent > 0)
        {
            pings.ResponseSent();
        }

        return sent;
    }

    private void WriteHead(Http2Stream stream, ResponseTrailers? trailers)
    {
        frames.WriteHead(stream.Id, stream.ResponseHead!, trailers);
        stream.HasSentHead = true;
        pings.ResponseSent();
    }

    private void WriteEnd(Http2Stream stream)
    {
        frames.WriteEnd(stream.Id, stream.ResponseTrailers!);
        EndStream(stream);
    }

    private void EndStream(Http2Stream stream)
    {
        if (!stream.HasRequestEnded)
        {
            // The client need not send the rest.
            frames.WriteReset(stream.Id, Http2Error.NoError);
        }

        streams.Remove(stream, isReset: false);
    }
}
