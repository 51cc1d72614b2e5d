using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Limits;
using Netcd.Storage;

namespace Netcd.Server.Grpc;

/// <summary>Sends the key-value responses that refer to stored pairs. Thread-safe.</summary>
/// <param name="source">Provides the fields of the header.</param>
/// <param name="kv">Provides the error for a damaged page.</param>
/// <param name="scheduling">Runs the sorts and lookups that the apply loop has left.</param>
/// <param name="inflight">Enforces <c>--max-inflight-bytes</c>, or null if that is not set.</param>
internal sealed class LargeResponseSender(
    HeaderSource source, KvApi kv, CallScheduling scheduling, InflightLimiter? inflight)
{
    // A range up to this size does not count against --max-inflight-bytes.
    private const int MaxUnlimitedBytes = 256 << 10;

    /// <summary>Sends a response or fails the call, and disposes both parts.</summary>
    public async Task SendAsync(RpcCall call, long revision, PooledBuffer body, RangeRest rest)
    {
        byte[] header = new byte[ResponseHeaderWriter.MaxSize];
        header = header[..ResponseHeaderWriter.Write(header, source.ClusterId, source.MemberId, revision, source.Term)];
        try
        {
            await (rest.IsPrepared ? SendRangeAsync(call, header, body, rest) : ExpandAsync(call, header, body, rest));
        }
        catch (Exception e) when (e is RpcException or InvalidDatabaseException or InsufficientMemoryException)
        {
            RpcStatus status = e switch
            {
                RpcException known => known.Status,
                InvalidDatabaseException => StatusOf(kv.DamageError),
                _ => new RpcStatus(RpcStatusCode.ResourceExhausted, "etcdserver: " + e.Message),
            };

            // Clients take the usual codes to mean that nothing has happened, and may repeat the request.
            call.Fail(!rest.IsOfWrite ? status : new RpcStatus(
                RpcStatusCode.Unknown,
                $"etcdserver: the request was applied at revision {revision}, but its response cannot be sent "
                + $"({status.Message})"));
        }
        finally
        {
            rest.Dispose();
            body.Dispose();
        }
    }

    private static RpcStatus StatusOf(EtcdError error) => new((RpcStatusCode)error.Code(), error.Message());

    private async Task SendRangeAsync(RpcCall call, byte[] header, PooledBuffer start, RangeRest rest)
    {
        byte[] summary = [.. header, .. new RangeResponse { Count = rest.Count }.ToByteArray()];
        using var pieces = new LargeResponse(call, header, start, rest, TimeProvider.System) { Summary = summary };
        await scheduling.WaitToSendAsync(call, rest, pieces.Size, start.Length);
        InflightLimiter? limiter = pieces.Size > MaxUnlimitedBytes ? inflight : null;
        try
        {
            limiter?.Take(call, pieces.Size);
            await call.WriteInPiecesAsync(pieces.Size, pieces);
        }
        finally
        {
            limiter?.Release(pieces.Size);
        }
    }

    private async Task ExpandAsync(RpcCall call, byte[] header, PooledBuffer outline, RangeRest rest)
    {
        bool isTxn = call.Method.Name == "Txn";
        RequestOrigin origin = scheduling.OriginOf(call);
        Flow flow = origin.FlowOf(RequestCost.FirstKey(call.ReceivedMessage.FirstSpan, isTxn));
        HeavyWork work = scheduling.Work;
        EtcdError error = await work.WaitAsync(origin, flow);
        error = error == EtcdError.None ? await work.RunInSlicesAsync(origin, flow, rest.ContinuePreparing) : error;
        if (error != EtcdError.None)
        {
            throw new RpcException(StatusOf(error));
        }

        rest.Prepare(outline.Written, isTxn);
        byte[] summary = [.. header, .. outline.Written];
        outline.Dispose();
        using var pieces = new LargeResponse(call, header, null, rest, TimeProvider.System) { Summary = summary };
        await scheduling.WaitToSendAsync(call, rest, pieces.Size, summary.Length);
        await call.WriteInPiecesAsync(pieces.Size, pieces);
    }
}
