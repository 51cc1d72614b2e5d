using System.Buffers;
using Netcd.Core.Api;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;

namespace Netcd.Server.Grpc;

/// <summary><c>etcdserverpb.KV</c>: requests go to the API as the bytes they arrived in, and come back encoded.</summary>
internal sealed class KvService(
    KvApi kv, CallerAuthenticator callers, ResponseWriter responses, CallScheduling scheduling)
{
    public void Register(RpcServiceTable table)
    {
        table.Unary("/etcdserverpb.KV/Range", Range);
        table.Unary("/etcdserverpb.KV/Put", Put);
        table.Unary("/etcdserverpb.KV/DeleteRange", DeleteRange);
        table.Unary("/etcdserverpb.KV/Txn", Txn);
        table.Unary("/etcdserverpb.KV/Compact", Compact);
        table.ServerStream<RangeRequest, RangeStreamResponse>("/etcdserverpb.KV/RangeStream", RangeRequest.Parser, RangeStream);
    }

    private ValueTask Range(RpcCall call, ReadOnlySequence<byte> request) =>
        responses.WriteAsync(
            call, kv.RangeAsync(callers.CredentialsOf(call), request, call.StartTimestamp, scheduling.OriginOf(call)));

    private ValueTask Put(RpcCall call, ReadOnlySequence<byte> request) =>
        responses.WriteAsync(call, kv.PutAsync(callers.CredentialsOf(call), request, scheduling.OriginOf(call)));

    private ValueTask DeleteRange(RpcCall call, ReadOnlySequence<byte> request) =>
        responses.WriteAsync(call, kv.DeleteRangeAsync(callers.CredentialsOf(call), request, scheduling.OriginOf(call)));

    private ValueTask Txn(RpcCall call, ReadOnlySequence<byte> request) =>
        responses.WriteAsync(
            call, kv.TxnAsync(callers.CredentialsOf(call), request, call.StartTimestamp, scheduling.OriginOf(call)));

    private ValueTask Compact(RpcCall call, ReadOnlySequence<byte> request) =>
        responses.WriteAsync(call, kv.CompactAsync(callers.CredentialsOf(call), request));

    private async ValueTask RangeStream(RpcCall call, RangeRequest request, RpcStreamWriter<RangeStreamResponse> output)
    {
        await foreach (ApplyResult part in kv.RangeStreamAsync(callers.CredentialsOf(call), request))
        {
            if (part.Error != EtcdError.None)
            {
                responses.Fail(call, part.Error);
                return;
            }

            await responses.WritePartAsync(call, part);
            await call.DrainAsync();
            if (part.Revision == 0 && await WaitForNextPartAsync(call, request) is not EtcdError.None and var error)
            {
                responses.Fail(call, error);
                return;
            }
        }
    }

    private async ValueTask<EtcdError> WaitForNextPartAsync(RpcCall call, RangeRequest request)
    {
        RequestOrigin origin = scheduling.OriginOf(call);
        EtcdError error = await scheduling.Work.WaitAsync(origin, origin.FlowOf(request.Key.Span));
        await (call.WaitForConnection() ?? Task.CompletedTask);
        return error;
    }
}
