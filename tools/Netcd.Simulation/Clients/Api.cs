using System.Buffers;
using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Core.Host;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Simulation.Clients;

/// <summary>
/// What the API layer of a member does with each request of a user, without the wire. Runs inside the member's process.
/// </summary>
internal static class Api
{
    public static ValueTask<Answer> CallAsync(
        EtcdMember member, string user, OperationKind kind, IMessage request, SimCall? call = null) => kind switch
    {
        OperationKind.Range or OperationKind.Put or OperationKind.Delete or OperationKind.Txn =>
            ReceiveAsync(member, Credentials(user), request, call ?? new SimCall("")),
        OperationKind.Compact => CompactAsync(member, user, (CompactionRequest)request),
        OperationKind.Grant => GrantAsync(member, user, ((LeaseGrantRequest)request).Clone()),
        OperationKind.Revoke => RevokeAsync(member, user, (LeaseRevokeRequest)request),
        OperationKind.KeepAlive => KeepAliveAsync(member, ((LeaseKeepAliveRequest)request).ID),
        OperationKind.TimeToLive => TimeToLiveAsync(member, user, (LeaseTimeToLiveRequest)request),
        _ => DefragmentAsync(member),
    };

    private static ValueTask<Answer> ReceiveAsync(
        EtcdMember member, Credentials user, IMessage request, SimCall call) =>
        request.CalculateSize() is > SimCall.LargeRequest and int bytes
            ? call.UploadAsync(member.Scheduler, bytes, () => KvAsync(member.Kv, user, request, call.Origin))
            : KvAsync(member.Kv, user, request, call.Origin);

    private static async ValueTask<Answer> KvAsync(KvApi kv, Credentials user, IMessage request, RequestOrigin origin)
    {
        var bytes = new ReadOnlySequence<byte>(request.ToByteArray());
        return request switch
        {
            RangeRequest => From(await kv.RangeAsync(user, bytes, null, origin), RangeResponse.Parser),
            PutRequest => From(await kv.PutAsync(user, bytes, origin), PutResponse.Parser),
            DeleteRangeRequest => From(await kv.DeleteRangeAsync(user, bytes, origin), DeleteRangeResponse.Parser),
            _ => From(await kv.TxnAsync(user, bytes, null, origin), TxnResponse.Parser),
        };
    }

    private static async ValueTask<Answer> CompactAsync(EtcdMember member, string user, CompactionRequest request) =>
        From(await member.Kv.CompactAsync(request.ToByteArray(), Caller(member, user)), CompactionResponse.Parser);

    private static async ValueTask<Answer> GrantAsync(EtcdMember member, string user, LeaseGrantRequest request)
    {
        ApplyResult result = await member.Leases.GrantAsync(request, Caller(member, user));
        return new Answer(result.Error, result.Revision, (IMessage?)result.Response);
    }

    private static async ValueTask<Answer> RevokeAsync(EtcdMember member, string user, LeaseRevokeRequest request)
    {
        ApplyResult result = await member.Leases.RevokeAsync(request, Caller(member, user));
        return new Answer(result.Error, result.Revision);
    }

    private static async ValueTask<Answer> KeepAliveAsync(EtcdMember member, long lease)
    {
        (EtcdError error, long ttl) = await member.Leases.KeepAliveAsync(lease, CancellationToken.None);
        return new Answer(error, 0, new LeaseKeepAliveResponse { ID = lease, TTL = ttl });
    }

    private static async ValueTask<Answer> TimeToLiveAsync(EtcdMember member, string user, LeaseTimeToLiveRequest query)
    {
        ApplyResult result = await member.Leases.TimeToLiveAsync(Credentials(user), query, CancellationToken.None);
        return new Answer(result.Error, result.Revision, (IMessage?)result.Response);
    }

    private static async ValueTask<Answer> DefragmentAsync(EtcdMember member)
    {
        try
        {
            await member.Backend.DefragmentAsync();
            return default;
        }
        catch (Exception e) when (e is OperationCanceledException or Storage.InvalidDatabaseException)
        {
            // A received snapshot has replaced the database, or it is damaged. A real client gets an error too.
            return new Answer(EtcdError.RequestCanceled, 0);
        }
    }

    public static async ValueTask<Answer> AuthAsync(EtcdMember member, string user, InternalRequestKind kind, IMessage request)
    {
        ApplyResult result = await member.Auth.ProposeAsync(kind, request, Caller(member, user));
        return new Answer(result.Error, result.Revision);
    }

    /// <summary>As a client certificate would name it: no password is hashed, no token has to arrive.</summary>
    private static Credentials Credentials(string user) => new(Token: null, CommonName: user);

    private static AuthCaller Caller(EtcdMember member, string user)
    {
        member.Auth.Identify(Credentials(user), out AuthCaller caller);
        return caller;
    }

    private static Answer From(ApplyResult result, MessageParser parser)
    {
        using PooledBuffer? body = result.Body;
        using var rest = result.Response as RangeRest;
        if (rest is { IsPrepared: false })
        {
            rest.Expand(body!, isTxn: parser == TxnResponse.Parser);
        }

        rest?.WriteNext(body!, int.MaxValue);
        return new Answer(result.Error, result.Revision, result.Error != EtcdError.None ? null : parser.ParseFrom(body is null ? default : body.Written));
    }
}
