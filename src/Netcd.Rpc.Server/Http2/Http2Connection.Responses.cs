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
            hasUpdate = Credit.ReturnToConnection(stream.Input.Release());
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
}
