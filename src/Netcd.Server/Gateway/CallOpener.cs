using Netcd.Rpc.Client;

namespace Netcd.Server.Gateway;

/// <summary>Opens the gateway's gRPC calls, a limited number at a time. Thread-safe.</summary>
/// <remarks>
/// The HTTP client holds a buffer of 32 KiB for each call whose headers it has not sent yet. In a burst, thousands of
/// calls would wait there with their decoded requests, before any queue of the member counts them. Opening a call never
/// waits for a client or for the end of another call, because the channel adds connections as needed.
/// </remarks>
internal sealed class CallOpener(RpcChannel channel)
{
    private const int MaxOpening = 64;

    private readonly SemaphoreSlim _places = new(MaxOpening);

    /// <summary>Returns a call whose headers have been sent, or that has failed. The caller disposes it.</summary>
    public async ValueTask<RpcClientStream> OpenAsync(string method, RpcCallOptions options)
    {
        await _places.WaitAsync();
        try
        {
            RpcClientStream call = channel.OpenStream(method, options);
            await call.WhenOpenedAsync();
            return call;
        }
        finally
        {
            _places.Release();
        }
    }
}
