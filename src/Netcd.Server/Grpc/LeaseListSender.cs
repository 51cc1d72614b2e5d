using Google.Protobuf;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc;

/// <summary>
/// Sends the responses that list leases or their keys. No revision describes those, so a response is built whole. It
/// reserves memory for that, and keeps only its encoded form while the client reads. Thread-safe.
/// </summary>
internal sealed class LeaseListSender(RequestScheduler scheduler, CallScheduling scheduling, ResponseWriter responses)
{
    // A follower collects the chunked response of an etcd leader in growing buffers, and then copies it.
    private const int CopiesOfKeys = 3;
    private const int SmallResponse = 16 << 10;

    /// <summary>Builds a response when it is the call's turn, and sends it if it is large.</summary>
    /// <param name="call">The call.</param>
    /// <param name="items">The expected number of items, and their total size.</param>
    /// <param name="build">Returns an error, a message without a header, or an <see cref="EncodedLease"/>.</param>
    /// <param name="parser">Decodes a small response.</param>
    /// <param name="asksLeader">Whether a follower gets the response from its leader.</param>
    /// <returns>A small response, which the caller must send, or else null.</returns>
    public async ValueTask<T?> SendAsync<T>(
        RpcCall call, (int Count, long Bytes) items, Func<ValueTask<ApplyResult>> build, MessageParser<T> parser,
        bool asksLeader = false)
        where T : class, IMessage<T>
    {
        await (call.WaitForConnection() ?? Task.CompletedTask);
        long weight = items.Count + (items.Bytes * CopiesOfKeys / RequestCost.BytesPerKey);
        var cost = new RequestCost(weight, 0, Held: weight);
        RequestOrigin origin = scheduling.OriginOf(call);
        Flow flow = origin.FlowOf();
        using ResourcePool.Reservation? memory =
            cost.Memory > 0 ? await scheduler.Responses.ReserveAsync(origin, flow, cost.Memory) : null;
        EtcdError error = memory?.Error ?? EtcdError.None;
        using ResourcePool.Reservation? turn = cost.IsHeavy && asksLeader && error == EtcdError.None
            ? await scheduler.LeaseLists.ReserveAsync(origin, flow, 1)
            : null;
        error = turn?.Error ?? error;
        error = cost.IsHeavy && error == EtcdError.None ? await scheduler.Work.WaitAsync(origin, flow) : error;
        if (error != EtcdError.None)
        {
            responses.Fail(call, error);
            return null;
        }

        (byte[]? start, EncodedBody? encoded) = await EncodeAsync(call, build, memory);
        using EncodedBody? rest = encoded;
        turn?.Dispose();
        if (rest is null)
        {
            return start is null ? null : parser.ParseFrom(start);
        }

        memory?.Resize(rest.Size);
        using var pieces = new LargeResponse(call, start, null, rest, TimeProvider.System) { Summary = start };
        await call.WriteInPiecesAsync(pieces.Size, pieces);
        return null;
    }

    /// <summary>Returns a small response, the header and body of a large one, or nothing after an error.</summary>
    /// <remarks>This is a separate method so that the message can be collected while its bytes are sent.</remarks>
    private async Task<(byte[]? Start, EncodedBody? Body)> EncodeAsync(
        RpcCall call, Func<ValueTask<ApplyResult>> build, ResourcePool.Reservation? memory)
    {
        ApplyResult result = await build();
        if (result.Error != EtcdError.None)
        {
            responses.Fail(call, result.Error);
            return default;
        }

        // Every response has its header in the same field.
        var header = new Protocol.Rpc.LeaseLeasesResponse { Header = responses.Header(result.Revision) };
        ReadOnlyMemory<byte> fields =
            result.Response is EncodedLease lease ? lease.Fields : ((IMessage)result.Response!).ToByteArray();

        // The real size decides, because a follower that lags may know few of the keys.
        return fields.Length < SmallResponse
            ? ([.. header.ToByteArray(), .. fields.Span], null)
            : (header.ToByteArray(), new EncodedBody(fields, memory));
    }
}
