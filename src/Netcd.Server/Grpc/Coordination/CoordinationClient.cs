using System.Buffers;
using Google.Protobuf;
using Netcd.Core.Auth;
using Netcd.Core.Mvcc;
using Netcd.Core.Quotas;
using Netcd.Core.Requests;
using Netcd.Core.Scheduling;
using Netcd.Core.Watch;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc.Coordination;

/// <summary>Key-value and lease requests that a service makes on behalf of its caller.</summary>
/// <remarks>
/// Errors are thrown as <see cref="RpcException"/> of code UNKNOWN with etcd's text: real servers send what their inner client
/// reports without its code.
/// </remarks>
/// <param name="apis">What the requests are made to.</param>
/// <param name="call">The call of the lock or election.</param>
internal sealed class CoordinationClient(CoordinationApis apis, RpcCall call)
{
    private const long DefaultTtlSeconds = 60;

    private readonly Credentials _credentials = apis.Callers.CredentialsOf(call);

    /// <summary>Whether the writes withdraw a contender. They must not be dropped or refused with their call.</summary>
    public bool IsCleanup { get; init; }

    private RequestOrigin Origin => IsCleanup ? default : apis.Scheduling.OriginOf(call);

    /// <summary>Runs a transaction that writes.</summary>
    public async ValueTask<TxnResponse> TxnAsync(TxnRequest request)
    {
        ApplyResult result = await apis.Kv.TxnAsync(_credentials, Encode(request), started: null, Origin);
        if (result.Response is RangeRest outlined)
        {
            outlined.Expand(result.Body!, isTxn: true);
            result = result with { Response = null };
        }

        TxnResponse response = Decode(result, TxnResponse.Parser);
        response.Header = apis.Responses.Header(result.Revision);
        return response;
    }

    /// <summary>Reads what every write acknowledged before has left.</summary>
    public async ValueTask<RangeResponse> RangeAsync(RangeRequest request)
    {
        ApplyResult result = await apis.Kv.RangeAsync(_credentials, Encode(request));
        RangeResponse response = Decode(result, RangeResponse.Parser);
        response.Header = apis.Responses.Header(result.Revision);
        return response;
    }

    /// <summary>Deletes a key.</summary>
    public async ValueTask<ResponseHeader> DeleteAsync(ByteString key)
    {
        ApplyResult result =
            await apis.Kv.DeleteRangeAsync(_credentials, Encode(new DeleteRangeRequest { Key = key }), Origin);
        Decode(result, DeleteRangeResponse.Parser);
        return apis.Responses.Header(result.Revision);
    }

    /// <summary>The caller's lease, or a new one of a minute that nobody keeps alive.</summary>
    public async ValueTask<long> LeaseAsync(long lease)
    {
        if (lease != 0)
        {
            return lease;
        }

        ApplyResult result =
            await apis.Leases.GrantAsync(_credentials, new LeaseGrantRequest { TTL = DefaultTtlSeconds }, Origin);
        ThrowIf(result.Error);
        return ((LeaseGrantResponse)result.Response!).ID;
    }

    /// <summary>Watches keys until it is disposed or the call is over.</summary>
    public KeyWatch Watch(WatchCreateRequest request)
    {
        ThrowIf(apis.Watches.Open(_credentials, request, out WatchStream stream));
        return new(apis.Watches, stream, apis.Callers.HoldToken(call), call.Cancellation);
    }

    private static void ThrowIf(EtcdError error)
    {
        if (error != EtcdError.None)
        {
            throw new RpcException(RpcStatusCode.Unknown, error.Message());
        }
    }

    private static ReadOnlySequence<byte> Encode(IMessage request) => new(request.ToByteArray());

    private static T Decode<T>(in ApplyResult result, MessageParser<T> parser)
        where T : class, IMessage<T>
    {
        using PooledBuffer? body = result.Body;
        using var rest = result.Response as RangeRest;
        if (result.Response is QuotaRefusal refusal)
        {
            throw new RpcException(RpcStatusCode.ResourceExhausted, refusal.Message);
        }

        ThrowIf(result.Error);
        if (body is null)
        {
            return parser.ParseFrom([]);
        }

        rest?.WriteNext(body, int.MaxValue);
        return parser.ParseFrom(body.Written);
    }
}
