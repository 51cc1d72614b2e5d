using System.Buffers;
using Google.Protobuf;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Quotas;
using Netcd.Core.State.Watch;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Api.Coordination;

/// <summary>
/// Makes requests on behalf of the caller of a lock or an election. A failure is a <see cref="CoordinationException"/>,
/// and the header of a response has only the revision.
/// </summary>
internal sealed class CoordinationClient(
    KvApi kv, LeaseApi leases, WatchApi watches, Credentials credentials, RequestOrigin origin)
{
    private const long DefaultTtlSeconds = 60;

    /// <summary>Whether the caller has stopped waiting for the response.</summary>
    public bool IsAbandoned => origin.IsGone;

    /// <summary>The owner of work that outlives the call.</summary>
    public MemberTasks Tasks => watches.Tasks;

    /// <summary>Whether each request identifies the caller again, so a change of roles cannot outdate it.</summary>
    public bool IsAlwaysCurrent => credentials.Token is null;

    /// <summary>Returns a client that undoes the caller's write, even after the call or its access has ended.</summary>
    public CoordinationClient ForCleanup() => new(kv, leases, watches, new(null, AuthCaller.Root), default);

    /// <summary>Runs a transaction.</summary>
    public async ValueTask<TxnResponse> TxnAsync(TxnRequest request)
    {
        ApplyResult result = await kv.TxnAsync(credentials, Encode(request), started: null, origin);
        if (result.Response is RangeRest outlined)
        {
            outlined.Expand(result.Body!, isTxn: true);
            result = result with { Response = null };
        }

        TxnResponse response = Decode(result, TxnResponse.Parser);
        response.Header = new ResponseHeader { Revision = result.Revision };
        return response;
    }

    /// <summary>Runs a linearizable read.</summary>
    public async ValueTask<RangeResponse> RangeAsync(RangeRequest request)
    {
        ApplyResult result = await kv.RangeAsync(credentials, Encode(request), started: null, origin: default);
        if (result.Response is RangeRest)
        {
            await DiskWait.LeaveServingThread();
        }

        RangeResponse response = Decode(result, RangeResponse.Parser);
        response.Header = new ResponseHeader { Revision = result.Revision };
        return response;
    }

    /// <summary>Deletes a key and returns the revision.</summary>
    public async ValueTask<long> DeleteAsync(ByteString key)
    {
        ApplyResult result =
            await kv.DeleteRangeAsync(credentials, Encode(new DeleteRangeRequest { Key = key }), origin);
        Decode(result, DeleteRangeResponse.Parser);
        return result.Revision;
    }

    /// <summary>Deletes the key of a condition if that holds, and returns the revision.</summary>
    public async ValueTask<long> DeleteIfAsync(Compare condition)
    {
        var delete = new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = condition.Key } };
        return (await TxnAsync(new TxnRequest { Compare = { condition }, Success = { delete } })).Header.Revision;
    }

    /// <summary>Returns the caller's lease. For 0, it grants a lease of one minute that is not renewed.</summary>
    public async ValueTask<long> LeaseAsync(long lease)
    {
        if (lease != 0)
        {
            return lease;
        }

        ApplyResult result =
            await leases.GrantAsync(credentials, new LeaseGrantRequest { TTL = DefaultTtlSeconds }, origin);
        ThrowIf(result.Error);
        return ((LeaseGrantResponse)result.Response!).ID;
    }

    /// <summary>Watches keys until the result is disposed or the token is canceled.</summary>
    public async ValueTask<KeyWatch> WatchAsync(WatchCreateRequest[] requests, CancellationToken cancellation)
    {
        ThrowIf(watches.Open(credentials, requests[0], out WatchStream stream));
        foreach (WatchCreateRequest request in requests.Skip(1))
        {
            await watches.CreateAsync(credentials, stream, request);
        }

        return new(watches, stream, cancellation);
    }

    private static void ThrowIf(EtcdError error)
    {
        if (error != EtcdError.None)
        {
            throw new CoordinationException(error);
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
            throw new CoordinationException(refusal.Message) { IsOverQuota = true };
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
