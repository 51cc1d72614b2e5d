using System.Buffers;
using System.Net;
using Netcd.Core.Mvcc;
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
    private const int MaxPacedBytes = 60 << 10;
    private const int BytesPerCall = 4 << 10;

    /// <inheritdoc/>
    public long MaxOutputBytes => scheduler.Budget.Output;

    /// <inheritdoc/>
    public bool IsFlooded => Writes.IsSmall && Writes.Waiting + scheduler.Uploads.Waiting > 0;

    /// <inheritdoc/>
    public bool IsFair => scheduler.IsFair;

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
    public void OnCallsRetained(int calls) => scheduler.World.OnMemoryRetained((long)calls * BytesPerCall);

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
    public async Task ScheduleHandshakeAsync(IPAddress? client, bool isFirstStep)
    {
        string address = NameOf(client);
        if (isFirstStep)
        {
            scheduler.Reconnects.OnHandshake(address);
        }

        if (await scheduler.Handshakes.WaitAsync(address, isFirstStep) != EtcdError.None)
        {
            throw new IOException("too many TLS handshakes are waiting");
        }
    }

    /// <summary>Wraps a key-value handler, so that a call waits if its client causes a reconnect storm.</summary>
    public Func<RpcCall, ReadOnlySequence<byte>, ValueTask> PaceReconnects(
        Func<RpcCall, ReadOnlySequence<byte>, ValueTask> handler) => (call, request) =>
        call.IsTls && (call.IsFirstOfConnection || scheduler.Reconnects.HasStorms)
            ? PaceAsync(call, request, handler)
            : handler(call, request);

    private static string NameOf(IPAddress? client) => client?.ToString() ?? "@";

    private async ValueTask PaceAsync(
        RpcCall call, ReadOnlySequence<byte> request, Func<RpcCall, ReadOnlySequence<byte>, ValueTask> handler)
    {
        // etcdctl reads the key "health" for its health check, and a large request would keep memory from others.
        ReadOnlySpan<byte> key = RequestCost.FirstKey(request.FirstSpan, call.Method.Name == "Txn");
        (string address, Flow flow) = (NameOf(call.RemoteAddress), OriginOf(call).FlowOf(key));
        if (call.IsFirstOfConnection && !key.SequenceEqual("health"u8) && request.Length <= MaxPacedBytes)
        {
            await scheduler.Reconnects.WaitAsync(address, flow, call.HasDeadline ? call.TimeRemaining : null);
        }
        else
        {
            scheduler.Reconnects.OnOtherCall(address, flow);
        }

        await (call.IsOver ? throw new OperationCanceledException() : handler(call, request));
    }
}
