using Netcd.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Client.Connection;

/// <summary>
/// An open gRPC stream of encoded messages. One task may write while another reads. Disposing cancels the stream.
/// </summary>
public sealed class RawStream : IAsyncDisposable
{
    private readonly RpcClientStream _stream;
    private readonly Member _member;
    private readonly Action<RpcException> _failed;

    internal RawStream(RpcClientStream stream, Member member, Action<RpcException> failed) =>
        (_stream, _member, _failed) = (stream, member, failed);

    /// <summary>Sends a message.</summary>
    /// <exception cref="RpcException">The stream has ended with this status.</exception>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> message)
    {
        try
        {
            await _stream.WriteAsync(message).ConfigureAwait(false);
        }
        catch (RpcException e)
        {
            Note(e);
            throw;
        }
    }

    /// <summary>Tells the server that no more messages will be written.</summary>
    public void CompleteWrites() => _stream.CompleteWrites();

    /// <summary>
    /// Reads the next message, or the end of a successful stream. The result is valid until the next read.
    /// </summary>
    /// <exception cref="RpcException">The call failed.</exception>
    public async ValueTask<RpcMessage> ReadAsync()
    {
        try
        {
            return await _stream.ReadAsync().ConfigureAwait(false);
        }
        catch (RpcException e)
        {
            Note(e);
            throw;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _stream.DisposeAsync();

    /// <summary>A member that cannot be reached is passed over by the next call.</summary>
    private void Note(RpcException failure)
    {
        if (failure.IsUnsent || failure.IsRefused)
        {
            _failed(failure);
        }
        else if (CallReport.BlamesMember(failure))
        {
            _member.NoteEnd(failure);
            _member.Evidence.Suspect();
        }
    }
}
