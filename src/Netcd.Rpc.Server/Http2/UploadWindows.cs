namespace Netcd.Rpc.Http2;

/// <summary>
/// Uses the flow control of streams to hold large requests back until they have memory. Requires the connection's lock.
/// </summary>
/// <remarks>
/// Withholding the connection's window would block small calls, and could fill it with parts of requests that may not
/// proceed. Streams start with a large window instead, which saves a round trip. When a request first has to wait, a
/// SETTINGS frame shrinks the windows of all streams permanently (RFC 9113, section 6.9.2), and each stream that may
/// proceed gets the difference back. The server keeps accepting the large window, because data may be in flight.
/// </remarks>
internal sealed class UploadWindows(FrameWriter frames, StreamTable streams, int streamWindow)
{
    /// <summary>The shrunk window. A request that fits into it never waits.</summary>
    public const int NarrowSize = ReceiveWindow.DefaultSize;

    private bool _isNarrow;

    /// <summary>Shrinks the windows of the streams whose requests have not been admitted.</summary>
    public void Narrow()
    {
        if (_isNarrow || streamWindow <= NarrowSize)
        {
            return;
        }

        _isNarrow = true;
        frames.WriteInitialWindow(NarrowSize);
        foreach (Http2Stream stream in streams.All.Where(static stream => !stream.IsUnstarted))
        {
            Update(stream);
        }
    }

    /// <summary>Lets the client send more on a stream, if that is due.</summary>
    /// <returns>Whether a WINDOW_UPDATE was written.</returns>
    public bool Update(Http2Stream stream)
    {
        if (stream.IsOver || stream.HasRequestEnded || (stream.Upload != UploadState.Admitted && _isNarrow))
        {
            return false;
        }

        int more = stream.ReceiveWindow.TakeUpdate();
        if (_isNarrow && !stream.IsWidened)
        {
            stream.IsWidened = true;
            more += streamWindow - NarrowSize;
        }

        if (more > 0)
        {
            frames.WriteWindowUpdate(stream.Id, more);
        }

        return more > 0;
    }
}
