using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Simulation.Processes;

/// <summary>The client port of a real member. It logs in again when the member rejects its token.</summary>
internal sealed class RemoteMember(string name, RpcChannel channel, AuthenticateRequest? login = null)
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);

    private Task<AuthenticateResponse>? _token;

    public string Name => name;

    public RpcChannel Channel => channel;

    /// <summary>Calls a method, which is in the package <c>etcdserverpb</c> unless it starts with a slash.</summary>
    /// <exception cref="RpcException">The call failed.</exception>
    public async Task<TResponse> CallAsync<TRequest, TResponse>(
        string method, TRequest request, MessageParser<TResponse> parser, TimeSpan? timeout = null)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        RpcCallOptions options = await OptionsAsync() with { Timeout = timeout ?? DefaultTimeout };
        try
        {
            string path = method[0] == '/' ? method : $"/etcdserverpb.{method}";
            return await channel.UnaryAsync(path, request, parser, options);
        }
        catch (RpcException e)
        {
            Notice(e.Status.Message);
            throw;
        }
    }

    /// <summary>Returns call options with the token, and logs in first if there is none.</summary>
    /// <exception cref="RpcException">The login failed.</exception>
    public async Task<RpcCallOptions> OptionsAsync()
    {
        if (login is null)
        {
            return default;
        }

        if (_token is null or { IsFaulted: true })
        {
            var options = new RpcCallOptions { Timeout = DefaultTimeout };
            _token = channel.UnaryAsync("/etcdserverpb.Auth/Authenticate", login, AuthenticateResponse.Parser, options)
                .AsTask();
        }

        return new RpcCallOptions { Metadata = [new("token", (await _token).Token)] };
    }

    /// <summary>Forgets the token if an error message says that it is no longer valid.</summary>
    public void Notice(string error)
    {
        if (_token is { IsCompleted: true } && error.Contains("invalid auth token", StringComparison.Ordinal))
        {
            _token = null;
        }
    }
}
