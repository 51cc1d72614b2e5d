using System.IO.Pipelines;
using Netcd.Rpc.Http2.Frames;

namespace Netcd.Rpc.Http2;

// What handlers do to their streams. Any thread.
internal sealed partial class Http2Connection
{
    /// <summary>Sends what a handler has flushed as far as the client's windows allow.</summary>
    public ValueTask<FlushResult> FlushStream(Http2Stream stream)
    {
        ValueTask<FlushResult> result;
        lock (_lock)
        {
            if (!stream.IsOver)
            {
                _responses.Send(stream);
            }

            result = stream.Output.Wait(stream.IsOver);
        }

        RequestFlush();
        return result;
    }

    /// <summary>Ends the response. What was written before goes first.</summary>
    public void EndResponse(Http2Stream stream, ResponseTrailers trailers)
    {
        lock (_lock)
        {
            if (stream.IsOver || stream.ResponseTrailers is not null)
            {
                return;
            }

            _responses.End(stream, trailers);
        }

        RequestFlush();
    }

    /// <summary>Ends a response whose status is all there is.</summary>
    public void EndResponse(Http2Stream stream, ResponseHead head, ResponseTrailers trailers)
    {
        lock (_lock)
        {
            if (stream.IsOver || stream.ResponseTrailers is not null)
            {
                return;
            }

            _responses.End(stream, head, trailers);
        }

        RequestFlush();
    }

    /// <summary>Lets a flush that waits end.</summary>
    public void WakeWriter(Http2Stream stream)
    {
        lock (_lock)
        {
            stream.Output.Wake();
        }
    }

    /// <summary>A handler has looked at so many bytes: the client may send as many again.</summary>
    public void ReturnCredit(Http2Stream stream, int count)
    {
        if (count == 0)
        {
            return;
        }

        bool hasUpdate;
        lock (_lock)
        {
            stream.ReceiveWindow.Return(count);
            hasUpdate = ReturnToConnection(count);
            hasUpdate |= stream.TryUpdateWindow(_frames);
        }

        if (hasUpdate)
        {
            RequestFlush();
        }
    }

    /// <summary>Stops the client from sending a large request, without blocking its other streams.</summary>
    public void HoldUpload(Http2Stream stream)
    {
        lock (_lock)
        {
            _streams.SetUpload(stream, UploadState.Waiting);
        }

        ReturnCredit(stream, stream.Input.CreditAll());
    }

    /// <summary>Lets the client send the rest of a large request.</summary>
    public void AdmitUpload(Http2Stream stream)
    {
        lock (_lock)
        {
            _streams.SetUpload(stream, UploadState.Admitted);
            stream.TryUpdateWindow(_frames);
        }

        RequestFlush();
    }

    /// <summary>Ends a stream at once.</summary>
    public void Reset(Http2Stream stream, Http2Error error)
    {
        lock (_lock)
        {
            if (stream.IsOver)
            {
                return;
            }

            _frames.WriteReset(stream.Id, error);
            _streams.Remove(stream, isReset: true);
        }

        stream.Input.Abort();
        RequestFlush();
    }

    /// <summary>The handler has ended and does not use the stream any more.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="isReusable">Whether no other thread can still hold a reference to the stream's objects.</param>
    public void HandlerEnded(Http2Stream stream, bool isReusable)
    {
        bool hasUpdate;
        lock (_lock)
        {
            _streams.HandlerEnded(stream, isReusable);
            hasUpdate = ReturnToConnection(stream.Input.Release());
            if (stream.IsOver)
            {
                _streams.Recycle(stream);
            }

            if (_isClosed && !_streams.HasHandlers)
            {
                _handlersEnded.TrySetResult();
            }
        }

        if (hasUpdate)
        {
            RequestFlush();
        }
    }

    /// <summary>Makes sure that what was written leaves soon, together with what other calls write at the same time.</summary>
    private void RequestFlush()
    {
        if (_current == this)
        {
            return;
        }

        if (SendBatch.TryOverflow(_frames.Length))
        {
            _output.Flush();
            return;
        }

        if (Interlocked.Exchange(ref _isFlushQueued, 1) != 0 || SendBatch.TryAdd(this))
        {
            return;
        }

        if (_streams.Count <= 1)
        {
            // Nobody to wait for.
            Execute();
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    /// <summary>The client may use so many bytes of the connection's window again. Under the lock.</summary>
    /// <returns>Whether a WINDOW_UPDATE was written that has to be sent soon.</returns>
    private bool ReturnToConnection(int count)
    {
        _receiveWindow.Return(count);
        if (_receiveWindow.TakeUpdate() is > 0 and int more)
        {
            _frames.WriteWindowUpdate(0, more);
            return true;
        }

        return false;
    }
}
