using Google.Protobuf;
using Netcd.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Client.Connection;

/// <summary>An open stream and the member that it is open at.</summary>
internal sealed class MemberStream<TRequest, TResponse>(
    RpcClientStream<TRequest, TResponse> stream, CallRunner calls, Member member, string path, string token) : IAsyncDisposable
    where TRequest : class, IMessage<TRequest>
    where TResponse : class, IMessage<TResponse>
{
    /// <summary>Sends a message.</summary>
    public ValueTask WriteAsync(TRequest message) => stream.WriteAsync(message);

    /// <summary>Half-closes.</summary>
    public void CompleteWrites() => stream.CompleteWrites();

    /// <summary>The next message; null at the end.</summary>
    public async ValueTask<TResponse?> ReadAsync()
    {
        TResponse? message = await stream.ReadAsync().ConfigureAwait(false);
        member.Received();
        return message;
    }

    /// <summary>Notes a failure after which the stream will be opened again: another member is next, or another token.</summary>
    public RpcException Note(RpcException failure)
    {
        calls.Failed(member, path, token, failure);
        return failure;
    }

    /// <summary>The member does not answer: calls go to others for a while.</summary>
    public void PassOver() => member.Failed();

    /// <summary>Returns whether the member responds to a separate call on the same connection.</summary>
    public Task<bool> ProbeAsync() => calls.ProbeAsync(member);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => stream.DisposeAsync();
}
