using Google.Protobuf;
using Netcd.Core.Mvcc;
using Netcd.Core.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc;

/// <summary>
/// Sends the responses that list leases or their keys. No revision describes those, so a response is built whole. It
/// reserves memory for that, and keeps only its encoded form while the client reads. Thread-safe.
/// </summary>
internal sealed class LeaseListSender(RequestScheduler scheduler, CallScheduling scheduling, ResponseWriter responses)
{
    // A follower has each key in the leader's response, in the decoded message and in its own response.
    private const int CopiesOfKeys = 3;

    /// <summary>Builds a response when it is the call's turn, and sends it if it is large.</summary>
    /// <param name="call">The call.</param>
    /// <param name="items">The expected number of items, and their total size.</param>
    /// <param name="build">Returns the response, or null if it has failed the call.</param>
    /// <param name="asksLeader">Whether a follower gets the response from its leader.</param>
    /// <returns>A small response, which the caller must send, or else null.</returns>
    public async ValueTask<T?> SendAsync<T>(
        RpcCall call, (int Count, long Bytes) items, Func<ValueTask<T?>> build, bool asksLeader = false)
        where T : class, IMessage
    {
        await (call.WaitForConnection() ?? Task.CompletedTask);
        long weight = items.Count + (items.Bytes * CopiesOfKeys / RequestCost.BytesPerKey);
        var cost = new RequestCost(weight, 0, Held: weight);
        if (!cost.IsHeavy)
        {
            return await build();
        }

        RequestOrigin origin = scheduling.OriginOf(call);
        Flow flow = origin.FlowOf();
        using ResourcePool.Reservation? memory =
            cost.Memory > 0 ? await scheduler.Responses.ReserveAsync(origin, flow, cost.Memory) : null;
        EtcdError error = memory?.Error ?? EtcdError.None;
        using ResourcePool.Reservation? turn =
            asksLeader && error == EtcdError.None ? await scheduler.LeaseLists.ReserveAsync(origin, flow, 1) : null;
        error = turn?.Error ?? error;
        error = error == EtcdError.None ? await scheduler.Work.WaitAsync(origin, flow) : error;
        if (error != EtcdError.None)
        {
            responses.Fail(call, error);
            return null;
        }

        using EncodedBody? body = await EncodeAsync(build, memory);
        turn?.Dispose();
        if (body is not null)
        {
            memory?.Resize(body.Size);
            using var pieces =
                new LargeResponse(call, default, null, body, TimeProvider.System) { Summary = Summary() };
            await call.WriteInPiecesAsync(pieces.Size, pieces);
        }

        return null;
    }

    // This is a separate method so that the message can be collected while its bytes are sent.
    private static async Task<EncodedBody?> EncodeAsync<T>(Func<ValueTask<T?>> build, ResourcePool.Reservation? memory)
        where T : class, IMessage =>
        await build() is { } response ? new EncodedBody(response.ToByteArray(), memory) : null;

    // Every response has its header in the same field.
    private byte[] Summary() => new Protocol.Rpc.LeaseLeasesResponse { Header = responses.Header() }.ToByteArray();
}
