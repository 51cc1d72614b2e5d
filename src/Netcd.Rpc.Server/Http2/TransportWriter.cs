using System.Net.Sockets;
using Netcd.Rpc.Http2.Frames;

namespace Netcd.Rpc.Http2;

/// <summary>Writes the output of a connection to its transport: one thread at a time, and never with the connection's lock.</summary>
/// <param name="transport">Closed when the connection is drained or broken.</param>
/// <param name="gate">The connection's lock.</param>
/// <param name="frames">The output.</param>
/// <param name="responses">Adds to the output what it has room for.</param>
/// <param name="streams">Tells whether the connection may close.</param>
internal sealed class TransportWriter(Stream transport, Lock gate, FrameWriter frames, ResponseSender responses, StreamTable streams)
{
    // Above this much unsent output no more requests are read.
    private const int MaxBacklog = 512 * 1024;

    // A fast client of a large response would otherwise keep the thread, which may serve many other sockets.
    private const int MaxWritesInARow = 4;

    private readonly FrameBuffer _sending = new();
    private TaskCompletionSource? _backlog;
    private bool _isWriting;
    private bool _isHeld;
    private bool _isBroken;

    /// <summary>Whether a drained connection stays open for its client to close it. Requires the lock.</summary>
    public bool Lingers { get; set; }

    /// <summary>Keeps the output back until <see cref="Release"/>, unless the connection is to end.</summary>
    public void Hold()
    {
        lock (gate)
        {
            _isHeld = true;
        }
    }

    /// <summary>Lets the output leave with the next flush.</summary>
    public void Release()
    {
        lock (gate)
        {
            _isHeld = false;
        }
    }

    /// <summary>Cuts the connection: nothing is sent any more.</summary>
    public void Abort()
    {
        lock (gate)
        {
            _isBroken = true;
        }

        transport.Dispose();
    }

    /// <summary>The same under the lock, without closing the transport.</summary>
    public void Break()
    {
        _isBroken = true;
        EndBacklog();
    }

    /// <summary>Writes until nothing is left. While another thread writes, the bytes are left to it.</summary>
    public void Flush()
    {
        lock (gate)
        {
            if (_isWriting)
            {
                return;
            }

            _isWriting = true;
        }

        WriteAll();
    }

    /// <summary>Completes when the client has read enough for the loop to go on; null when it has.</summary>
    public Task? Backlog()
    {
        lock (gate)
        {
            if (frames.Length <= MaxBacklog || _isBroken)
            {
                return null;
            }

            _backlog ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _backlog.Task;
        }
    }

    private void WriteAll()
    {
        for (int writes = 1; TryTakeOutput(); writes++)
        {
            ValueTask write;
            try
            {
                write = transport.WriteAsync(_sending.Written);
                if (write.IsCompletedSuccessfully)
                {
                    write.GetAwaiter().GetResult();
                    if (writes < MaxWritesInARow)
                    {
                        continue;
                    }

                    ThreadPool.UnsafeQueueUserWorkItem(static writer => writer.WriteAll(), this, preferLocal: false);
                    return;
                }
            }
            catch (Exception e) when (IsLost(e))
            {
                Abort();
                continue;
            }

            _ = AwaitWriteAsync(write);
            return;
        }
    }

    private async Task AwaitWriteAsync(ValueTask write)
    {
        lock (gate)
        {
            responses.OnBlocked(_sending.Length);
        }

        try
        {
            await write;
        }
        catch (Exception e) when (IsLost(e))
        {
            Abort();
        }

        WriteAll();
    }

    private static bool IsLost(Exception e) => e is IOException or SocketException or ObjectDisposedException or InvalidOperationException;

    private bool TryTakeOutput()
    {
        lock (gate)
        {
            responses.OnBlocked(0);
            if (_isHeld && !_isBroken && !streams.IsDraining)
            {
                _isWriting = false;
                return false;
            }

            _sending.Clear();
            if (_isBroken)
            {
                frames.Clear();
            }
            else
            {
                responses.SendWaiting();
            }

            if (frames.Length > 0)
            {
                frames.MoveTo(_sending);
                EndBacklog();
                return true;
            }

            _isWriting = false;
            EndBacklog();
            if (!streams.IsDrained || Lingers)
            {
                return false;
            }
        }

        transport.Dispose();
        return false;
    }

    private void EndBacklog()
    {
        _backlog?.TrySetResult();
        _backlog = null;
    }
}
