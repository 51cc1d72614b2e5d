using System.IO.Pipelines;
using Netcd.Rpc.Http2.Frames;

namespace Netcd.Rpc.Http2;

// What handlers do to their streams. Any thread.
internal sealed partial class Http2Connection
{
    public void ReturnCredit(Http2Stream stream, int count) => Credit.Return(stream, count);

    public void HoldUpload(Http2Stream stream) => Credit.HoldUpload(stream);

    public void AdmitUpload(Http2Stream stream) => Credit.AdmitUpload(stream);

    public Task? WaitForRoom(bool isPiece) => Backlog.Wait(isPiece);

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

    public void WakeWriter(Http2Stream stream)
    {
        lock (_lock)
        {
            stream.Output.Wake();
        }
    }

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
