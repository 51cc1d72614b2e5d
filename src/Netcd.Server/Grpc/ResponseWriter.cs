using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Quotas;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;

namespace Netcd.Server.Grpc;

/// <summary>Writes what the API has answered: an error with its code and text, or the header and then the response.</summary>
/// <param name="source">What headers say of this member.</param>
/// <param name="errors">Ends calls that have failed.</param>
/// <param name="large">Sends the responses that are written piece by piece.</param>
internal sealed class ResponseWriter(HeaderSource source, CallErrors errors, LargeResponseSender large)
{
    /// <summary>Writes a result that is encoded but for its header, as soon as it is there.</summary>
    public ValueTask WriteAsync(RpcCall call, ValueTask<ApplyResult> result) => result.IsCompletedSuccessfully
        ? Write(call, result.Result)
        : ((PendingResponse)(call.Reusable ??= new PendingResponse(this, call))).WriteAsync(result);

    /// <summary>Gives a response message its header, as soon as it is there.</summary>
    /// <param name="call">The call; fails when the request has.</param>
    /// <param name="result">The message is its response; without one the message is empty.</param>
    /// <param name="setHeader">Puts the header into the message.</param>
    /// <returns>The message, or null when the call has failed.</returns>
    public async ValueTask<TResponse?> CompleteAsync<TResponse>(RpcCall call, ValueTask<ApplyResult> result, Action<TResponse, ResponseHeader> setHeader)
        where TResponse : class, new()
    {
        ApplyResult found = await result;
        if (found.Response is QuotaRefusal refusal)
        {
            call.Fail(RpcStatusCode.ResourceExhausted, refusal.Message);
            return null;
        }

        if (found.Error != EtcdError.None)
        {
            Fail(call, found.Error);
            return null;
        }

        TResponse response = (TResponse?)found.Response ?? new TResponse();
        setHeader(response, Header(found.Revision));
        return response;
    }

    /// <summary>Writes a <c>RangeStreamResponse</c> and disposes its body. Revision 0 omits the header.</summary>
    public async ValueTask WritePartAsync(RpcCall call, ApplyResult part)
    {
        using PooledBuffer body = part.Body!;
        using var rest = part.Response as RangeRest;
        rest?.Prepare(body.Written, isTxn: false);
        byte[] header = part.Revision == 0 ? [] : new RangeResponse { Header = Header(part.Revision) }.ToByteArray();
        int length = header.Length + (int)(rest?.Size ?? body.Length);
        byte[] start = new byte[ProtoSize.Message(1, length) - length + header.Length];
        new ProtoWriter(start).MessageStart(1, length);
        header.CopyTo(start, start.Length - header.Length);
        if (rest is null)
        {
            Span<byte> message = call.BeginMessage(start.Length + body.Length);
            start.CopyTo(message);
            body.Written.CopyTo(message[start.Length..]);
            call.EndMessage();
            return;
        }

        using var pieces = new LargeResponse(call, start, null, rest, TimeProvider.System);
        await call.WriteInPiecesAsync(pieces.Size, pieces);
    }

    /// <summary>The header of responses that are built as messages.</summary>
    public ResponseHeader Header(long revision) => new()
    {
        ClusterId = source.ClusterId,
        MemberId = source.MemberId,
        Revision = revision,
        RaftTerm = source.Term,
    };

    /// <summary>The header with the current revision.</summary>
    public ResponseHeader Header() => Header(source.Revision);

    /// <summary>Ends a call with an error of the API.</summary>
    public void Fail(RpcCall call, EtcdError error) => errors.Fail(call, error);

    /// <summary>Writes a result. The task is complete unless the response is sent piece by piece.</summary>
    public ValueTask Write(RpcCall call, in ApplyResult result)
    {
        if (result.Response is QuotaRefusal refusal)
        {
            call.Fail(RpcStatusCode.ResourceExhausted, refusal.Message);
            return ValueTask.CompletedTask;
        }

        if (result.Error != EtcdError.None)
        {
            result.Discard();
            Fail(call, result.Error);
            return ValueTask.CompletedTask;
        }

        if (result.Response is RangeRest rest)
        {
            return new(large.SendAsync(call, result.Revision, result.Body!, rest));
        }

        ReadOnlySpan<byte> body = result.Body is null ? default : result.Body.Written;
        Span<byte> message = call.BeginMessage(ResponseHeaderWriter.MaxSize + body.Length);
        int header = ResponseHeaderWriter.Write(message, source.ClusterId, source.MemberId, result.Revision, source.Term);
        body.CopyTo(message[header..]);
        call.EndMessage(header + body.Length);
        result.Body?.Dispose();
        return ValueTask.CompletedTask;
    }
}
