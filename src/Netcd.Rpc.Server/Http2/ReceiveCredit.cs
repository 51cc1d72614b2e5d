namespace Netcd.Rpc.Http2;

/// <summary>Decides how much the client of one connection may send (RFC 9113, section 5.2). Thread-safe.</summary>
/// <param name="gate">The connection's lock.</param>
/// <param name="frames">Takes the WINDOW_UPDATE frames.</param>
/// <param name="size">The size of the connection's window.</param>
/// <param name="requestFlush">Sends the frames soon. It is called without the lock.</param>
internal sealed class ReceiveCredit(Lock gate, FrameWriter frames, int size, Action requestFlush)
{
    private ReceiveWindow _window = new(Math.Max(size, ReceiveWindow.DefaultSize), size / 2);

    /// <summary>Counts received bytes, and returns false if they exceed the window. Requires the lock.</summary>
    public bool TryReceive(int count) => _window.TryReceive(count);

    /// <summary>Lets the client use some bytes of the connection's window again. Requires the lock.</summary>
    /// <returns>Whether a WINDOW_UPDATE was written, which must be sent soon.</returns>
    public bool ReturnToConnection(int count)
    {
        _window.Return(count);
        int more = _window.TakeUpdate();
        if (more > 0)
        {
            frames.WriteWindowUpdate(0, more);
        }

        return more > 0;
    }

    /// <inheritdoc cref="IStreamHost.ReturnCredit"/>
    public void Return(Http2Stream stream, int count)
    {
        if (count == 0)
        {
            return;
        }

        bool hasUpdate;
        lock (gate)
        {
            stream.ReceiveWindow.Return(count);
            hasUpdate = ReturnToConnection(count);
            hasUpdate |= stream.TryUpdateWindow(frames);
        }

        if (hasUpdate)
        {
            requestFlush();
        }
    }

    /// <inheritdoc cref="IStreamHost.HoldUpload"/>
    public void HoldUpload(Http2Stream stream)
    {
        lock (gate)
        {
            stream.Upload = UploadState.Waiting;
        }

        Return(stream, stream.Input.CreditAll());
    }

    /// <inheritdoc cref="IStreamHost.AdmitUpload"/>
    public void AdmitUpload(Http2Stream stream)
    {
        lock (gate)
        {
            stream.Upload = UploadState.Admitted;
            stream.TryUpdateWindow(frames);
        }

        requestFlush();
    }
}
