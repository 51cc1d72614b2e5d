using System.Buffers;
using Netcd.Client.Connection;
using Netcd.Rpc.Calls;

namespace Netcd.Etcd.Proxies.Grpc;

/// <summary>Passes calls on to the cluster as bytes, with the caller's token, and their answers back.</summary>
/// <param name="views">The cluster.</param>
/// <param name="leader">Ends the calls that require a leader while the cluster has none.</param>
internal sealed class CallForwarder(CallerViews views, LeaderMonitor leader)
{
    /// <summary>Registers methods with one request and one response.</summary>
    public void Unary(RpcServiceTable table, string service, params ReadOnlySpan<string> methods)
    {
        foreach (string method in methods)
        {
            string path = $"/{service}/{method}";
            table.Unary(path, (call, request) => ForwardAsync(call, path, request.ToArray()));
        }
    }

    /// <summary>Registers a method with one request and a stream of responses.</summary>
    public void ServerStream(RpcServiceTable table, string service, string method)
    {
        string path = $"/{service}/{method}";
        table.ServerStream(path, (call, request) => ForwardStreamAsync(call, path, request.ToArray()));
    }

    /// <summary>Forwards a unary call to a method of the cluster.</summary>
    public async ValueTask ForwardAsync(RpcCall call, string path, byte[] request) =>
        call.Write(await CallAsync(call, path, request));

    /// <summary>Makes a unary call for the caller, and returns the response.</summary>
    public async Task<byte[]> CallAsync(RpcCall call, string path, byte[] request)
    {
        using IDisposable? guard = leader.Guard(call);
        RawCalls cluster = views.For(call).Raw;
        cluster = LeaderMonitor.IsRequiredBy(call) ? cluster.RequiringLeader() : cluster;
        return await cluster.CallAsync(path, request, call.Cancellation);
    }

    /// <summary>Opens a stream for the caller. Each response is valid until the next one is read.</summary>
    public async IAsyncEnumerable<ReadOnlySequence<byte>> ReadAsync(RpcCall call, string path, byte[] request)
    {
        await using RawStream stream =
            await views.For(call).Raw.OpenAsync(path, LeaderMonitor.IsRequiredBy(call), call.Cancellation);
        await stream.WriteAsync(request);
        stream.CompleteWrites();
        while (await stream.ReadAsync() is { IsEnd: false } message)
        {
            yield return message.Payload;
        }
    }

    private async ValueTask ForwardStreamAsync(RpcCall call, string path, byte[] request)
    {
        await foreach (ReadOnlySequence<byte> response in ReadAsync(call, path, request))
        {
            response.CopyTo(call.BeginMessage((int)response.Length));
            call.EndMessage();
            await call.FlushAsync();
        }
    }
}
