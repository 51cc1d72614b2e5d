using Microsoft.AspNetCore.Http;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Rpc;

namespace Netcd.Server.Gateway;

/// <summary>Holds a JSON call back until it has its request and a turn to open its gRPC call.</summary>
/// <remarks>
/// The request is read before the gRPC call opens, so that the call can report all of its waits. A turn never waits for
/// a client, or for another call.
/// </remarks>
internal sealed class CallOpening(ResourcePool pool, Flow flow, IGatewayPeer peer) : IDisposable
{
    // A request that has been read holds memory and has waited once, so its lower cost puts it ahead of new calls.
    private const int CostOfNewCall = 1 << 20;

    private ResourcePool.Reservation? _turn;
    private byte[] _request = [];

    /// <summary>The time that the call has spent in queues.</summary>
    public TimeSpan Queued { get; private set; }

    /// <summary>Waits until the call may open, or returns why it may not. A stream's requests are not read.</summary>
    public async ValueTask<RpcStatus> WaitAsync(GatewayRoute route)
    {
        // The turn comes first, so that the bodies of a burst wait in the kernel's buffers.
        RpcStatus status = await TakeTurnAsync(CostOfNewCall);
        if (!status.IsOK || route.TakesStream)
        {
            return status;
        }

        try
        {
            _request = new JsonToProto(await ReadAsync() ?? "{}"u8.ToArray()).Encode(route.Request);
        }
        catch (Exception e) when (e is GatewayException || (e is BadHttpRequestException && peer is GatewaySocket))
        {
            Dispose();
            return new RpcStatus(RpcStatusCode.InvalidArgument, e.Message);
        }

        Queued += (peer as HttpPeer)?.Queued ?? default;
        return _turn is null ? await TakeTurnAsync(cost: 1) : status;
    }

    /// <summary>Ends the turn, and hands over the encoded request.</summary>
    public byte[] Finish()
    {
        Dispose();
        (byte[] request, _request) = (_request, []);
        return request;
    }

    public void Dispose()
    {
        _turn?.Dispose();
        _turn = null;
    }

    private ValueTask<byte[]?> ReadAsync()
    {
        ValueTask<byte[]?> reading = peer.ReadAsync(CancellationToken.None);
        if (!reading.IsCompleted)
        {
            Dispose();
        }

        return reading;
    }

    private async ValueTask<RpcStatus> TakeTurnAsync(int cost)
    {
        // A large body is charged to its upload, which a WebSocket does not have.
        (int body, int buffered) = peer is HttpPeer ? (_request.Length, 0) : (0, _request.Length);
        _turn = await pool.ReserveAsync(default, flow, 1, body, buffered: buffered, cost: cost);
        Queued += _turn.Waited;
        EtcdError error = _turn.Error;
        return error == EtcdError.None ? default : new RpcStatus((RpcStatusCode)error.Code(), error.Message());
    }
}
