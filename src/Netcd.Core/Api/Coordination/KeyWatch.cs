using Netcd.Core.State.Watch;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Api.Coordination;

/// <summary>One watch inside of the server. One reader at a time; dispose it to end it.</summary>
internal sealed class KeyWatch : IDisposable
{
    private readonly WatchApi _watches;
    private readonly WatchStream _stream;
    private readonly CancellationToken _cancellation;
    private readonly CancellationTokenRegistration _registration;
    private readonly PooledBuffer _buffer = new(256);

    /// <summary>Takes a watch over.</summary>
    /// <param name="watches">Closes the stream.</param>
    /// <param name="stream">The stream, which is closed with the watch.</param>
    /// <param name="cancellation">Ends the watch.</param>
    public KeyWatch(WatchApi watches, WatchStream stream, CancellationToken cancellation)
    {
        _watches = watches;
        _stream = stream;
        _cancellation = cancellation;
        _registration = cancellation.UnsafeRegister(static s => ((WatchStream)s!).Dispose(), stream);
    }

    /// <summary>The next events.</summary>
    /// <returns>Null when the server stops.</returns>
    /// <exception cref="CoordinationException">The watch was refused, or its revision is compacted.</exception>
    /// <exception cref="OperationCanceledException">The call is over.</exception>
    public async ValueTask<WatchResponse?> NextAsync()
    {
        while (await _stream.WaitToReadAsync())
        {
            if (_stream.TryRead(out WatchMessage message) && Decode(message) is { } response
                && (response.Canceled || response.Events.Count > 0))
            {
                return response.Canceled ? throw FailureOf(response) : response;
            }
        }

        _cancellation.ThrowIfCancellationRequested();
        return null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _registration.Dispose();
        _watches.Close(_stream);
        _buffer.Dispose();
    }

    private static CoordinationException FailureOf(WatchResponse response) =>
        response.CompactRevision != 0 ? new(EtcdError.Compacted) : new(response.CancelReason);

    private WatchResponse Decode(in WatchMessage message)
    {
        _buffer.Truncate(0);
        message.WriteTo(_buffer);
        return WatchResponse.Parser.ParseFrom(_buffer.Written);
    }
}
