using System.Net;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;
using Netcd.Server.Uploads;

namespace Netcd.Server.Grpc;

/// <summary>Connects the calls and connections of the gRPC server to a member's queues. Thread-safe.</summary>
internal sealed class CallScheduling(RequestScheduler scheduler, CallerAuthenticator callers)
    : ICallInspector, IServerResources
{
    /// <inheritdoc/>
    public long MaxOutputBytes => scheduler.World.BytesOf(MemoryPlan.Output);

    /// <inheritdoc cref="RequestScheduler.Work"/>
    public HeavyWork Work => scheduler.Work;

    public RequestOrigin OriginOf(RpcCall call) => new(this, call);

    /// <summary>Runs a hash of the database when it is the call's turn.</summary>
    /// <param name="call">The call, which is dropped from the queue if its caller leaves.</param>
    /// <param name="hash">Starts the hash. It gets the world, so that it can run on a thread of its own.</param>
    public async ValueTask<ApplyResult> HashInTurnAsync(RpcCall call, Func<IWorld, Task<ApplyResult>> hash)
    {
        using ResourcePool.Reservation turn = await scheduler.Hashes.ReserveAsync(OriginOf(call), FlowOf(call), 1);
        return turn.Error == EtcdError.None ? await hash(scheduler.World) : ApplyResult.Failed(turn.Error);
    }

    /// <inheritdoc cref="JsonTurn.TakeAsync"/>
    public ValueTask WaitToSendAsync(RpcCall call, RangeRest rest, long size, int held) =>
        JsonTurn.TakeAsync(scheduler.Conversions, call, OriginOf(call), rest, size, held);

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
    public Task? WaitForReader(object call) =>
        ((RpcCall)call).WaitForConnection() is { } reader ? WaitOrEndAsync(reader, (RpcCall)call) : null;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> RequestOf(object call) => ((RpcCall)call).ReceivedMessage.First;

    /// <inheritdoc/>
    public void OnWaited(object call, TimeSpan wait) => ((RpcCall)call).AddAdmissionTime(wait);

    /// <inheritdoc/>
    public TimeSpan WaitOf(object call) => scheduler.World.Clock.GetElapsedTime(
        GatewayWait.StartOf((RpcCall)call, scheduler.World.Clock), ((RpcCall)call).AdmittedTimestamp);

    /// <inheritdoc/>
    /// <remarks>A JSON request has a turn already, and waiting for a second one could deadlock the member.</remarks>
    public ValueTask<IDisposable> ReserveUploadAsync(RpcCall call, int bytes) => BodyMemory.Covers(call)
        ? new(Stream.Null)
        : CallUpload.BeginAsync(scheduler, call, OriginOf(call), bytes);

    /// <inheritdoc/>
    public async Task ScheduleHandshakeAsync(IPAddress? client, bool isFirstStep)
    {
        if (await Work.WaitForHandshakeAsync(client?.ToString() ?? "@", isFirstStep) != EtcdError.None)
        {
            throw new IOException("too many TLS handshakes are waiting");
        }
    }

    // A call that has ended must release its request, even if its connection never drains.
    private static async Task WaitOrEndAsync(Task reader, RpcCall call) =>
        await reader.WaitAsync(call.Cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
