using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Connections;

/// <summary>A socket in the form that Kestrel serves. The connection owns the socket.</summary>
/// <remarks>
/// Kestrel's own socket transport moves 4 KiB with each system call, reads far ahead of requests that wait for memory,
/// and wakes a thread for every flush.
/// </remarks>
internal sealed class KestrelConnection : DefaultConnectionContext
{
    private static readonly StreamPipeReaderOptions Reading = new(leaveOpen: true);
    private static readonly StreamPipeWriterOptions Writing = new(minimumBufferSize: 16 << 10, leaveOpen: true);

    private readonly Socket _socket;
    private readonly ILog _log;
    private readonly SocketInput _input;
    private readonly CancellationTokenSource _ended = new();
    private readonly Task _receiving;

    /// <summary>Starts to receive.</summary>
    /// <param name="socket">The accepted socket.</param>
    /// <param name="received">The bytes that were taken from the socket and are still to be served.</param>
    /// <param name="isTls">Whether a TLS stream reads the input, which takes one record at a time.</param>
    /// <param name="log">Receives unexpected errors.</param>
    public KestrelConnection(Socket socket, ReadOnlySpan<byte> received, bool isTls, ILog log)
    {
        (_socket, _log, _input) = (socket, log, new SocketInput(received));
        (LocalEndPoint, RemoteEndPoint) = (socket.LocalEndPoint, DualStack.Unmap(socket.RemoteEndPoint));
        Stream = new DirectOutputStream(this, _input.Reader, socket);

        // Kestrel rejects a body that it reads together with the end of the input. A stream reports that end later.
        Transport = new DuplexPipe(PipeReader.Create(Stream, Reading), PipeWriter.Create(Stream, Writing));
        ConnectionClosed = CancellationToken.None;
        Features.Set(this);
        _receiving = _input.RunAsync(socket, isTls ? 16 << 10 : 64 << 10, EndInput);
    }

    /// <summary>The received bytes that <see cref="Stream"/> has not read yet.</summary>
    public PipeReader Unread => _input.Reader;

    /// <summary>The connection as a stream, for TLS and HTTP/2. Disposing it closes the socket.</summary>
    public DirectOutputStream Stream { get; }

    /// <summary>
    /// Signals that the client has closed its side, or that the socket is closed. This is hidden from Kestrel, which
    /// would drop a response that a half-closed client can still read.
    /// </summary>
    public CancellationToken InputEnded => _ended.Token;

    /// <summary>Resets the connection, so that the client cannot take a part of a response for all of it.</summary>
    public override void Abort(ConnectionAbortedException abortReason)
    {
        _socket.Close(timeout: 0);
        EndInput();
    }

    public override async ValueTask DisposeAsync()
    {
        await Stream.DisposeAsync();
        await _input.Reader.CompleteAsync();
        await _receiving;

        // The base class would complete the output, which flushes synchronously.
        Transport = null!;
        await base.DisposeAsync();
    }

    // The callbacks may continue handlers, which must not run on the thread that polls all sockets.
    private void EndInput() => _ = _ended.CancelAsync().Observe(_log, "connection");
}
