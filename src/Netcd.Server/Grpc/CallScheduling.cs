using System.Net;
using Netcd.Core.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Uploads;

namespace Netcd.Server.Grpc;

/// <summary>Connects the calls and connections of the gRPC server to a member's queues. Thread-safe.</summary>
internal sealed class CallScheduling(RequestScheduler scheduler, CallerAuthenticator callers)
    : ICallInspector, IServerResources
{
    /// <inheritdoc/>
    public long MaxOutputBytes => scheduler.Budget.Output;

    /// <inheritdoc cref="RequestScheduler.Work"/>
    public HeavyWork Work => scheduler.Work;

    /// <inheritdoc cref="RequestScheduler.Writes"/>
    public WriteWindow Writes => scheduler.Writes;

    public RequestOrigin OriginOf(RpcCall call) => new(this, call);

    /// <inheritdoc/>
    public Flow FlowOf(object call)
    {
        string connection = ClientAddress.Of((RpcCall)call);
        string? user = callers.UserOf((RpcCall)call);
        return new Flow(user ?? ClientAddress.HostOf(connection), connection, "");
    }

    /// <inheritdoc/>
    public bool IsGone(object call) => ((RpcCall)call).IsOver;

    /// <inheritdoc/>
    public Task? WaitForReader(object call) => ((RpcCall)call).WaitForConnection();

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> RequestOf(object call) => ((RpcCall)call).ReceivedMessage.First;

    /// <inheritdoc/>
    public async ValueTask<IDisposable> ReserveUploadAsync(RpcCall call, int bytes)
    {
        ResourcePool.Reservation memory =
            await scheduler.Uploads.ReserveAsync(OriginOf(call), FlowOf(call), bytes, bytes);
        if (memory.Error == EtcdError.None)
        {
            return new UploadReservation(
                memory,
                () => call.BufferedRequestBytes,
                () => call.Abort(RpcStatusCode.Canceled, "etcdserver: a large request has stalled while others wait"));
        }

        memory.Dispose();
        throw new RpcException((RpcStatusCode)memory.Error.Code(), memory.Error.Message());
    }

    /// <inheritdoc/>
    public async Task ScheduleHandshakeAsync(IPAddress? client)
    {
        // All handshakes of an address are one flow, so that reconnecting does not buy a larger share.
        if (await Work.WaitAsync(default, new Flow(client?.ToString() ?? "@", "", "")) != EtcdError.None)
        {
            throw new IOException("too many TLS handshakes are waiting");
        }
    }
}
