using System.Buffers;
using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Core.Host;
using Netcd.Core.Replication.Peers;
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
    /// <summary>The credentials of an operator.</summary>
    public static readonly Credentials Root = Credentials(AuthCaller.Root);

    public static ValueTask<Answer> CallAsync(
        EtcdMember member, string user, OperationKind kind, IMessage request, SimCall? call = null)
    {
        Credentials credentials = Credentials(user);
        call ??= new SimCall("");
        return kind switch
        {
            OperationKind.Range or OperationKind.Put or OperationKind.Delete or OperationKind.Txn =>
                ReceiveAsync(member, credentials, request, call),
            OperationKind.Compact => KvAsync(member.Kv, credentials, request, call.Origin),
            OperationKind.Grant =>
                ReceiveAsync(member.Leases.GrantAsync(credentials, ((LeaseGrantRequest)request).Clone(), call.Origin)),
            OperationKind.Revoke =>
                ReceiveAsync(member.Leases.RevokeAsync(credentials, (LeaseRevokeRequest)request, call.Origin)),
            OperationKind.KeepAlive => KeepAliveAsync(member, credentials, ((LeaseKeepAliveRequest)request).ID, call),
            OperationKind.TimeToLive => ReceiveAsync(member.Leases.TimeToLiveAsync(
                credentials, (LeaseTimeToLiveRequest)request, call.Origin, CancellationToken.None)),
            _ => DefragmentAsync(member, credentials),
        };
    }

    public static ValueTask<Answer> AuthAsync(
        EtcdMember member, string user, InternalRequestKind kind, IMessage request) =>
        ReceiveAsync(member.Auth.ChangeAsync(Credentials(user), kind, request, new SimCall("").Origin));

    /// <summary>Makes a request as an operator, and returns only its error.</summary>
    public static async Task<EtcdError> OperateAsync(EtcdMember member, IMessage request) => request switch
    {
        MemberAddRequest add => (await member.Members.AddAsync(Root, add)).Error,
        MemberRemoveRequest remove => (await member.Members.RemoveAsync(Root, remove)).Error,
        MemberUpdateRequest update => (await member.Members.UpdateAsync(Root, update)).Error,
        MemberPromoteRequest promote => (await member.Members.PromoteAsync(Root, promote, default)).Error,
        DowngradeRequest downgrade => (await member.Maintenance.DowngradeAsync(Root, downgrade)).Error,
        _ => (await KvAsync(member.Kv, Root, request, new SimCall("").Origin)).Error,
    };

    private static async ValueTask<Answer> ReceiveAsync(ValueTask<ApplyResult> call)
    {
        ApplyResult result = await call;
        IMessage? response = result.Response is EncodedLease lease ? lease.Decode() : result.Response as IMessage;
        return new Answer(result.Error, result.Revision, response);
    }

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
            CompactionRequest => From(await kv.CompactAsync(user, bytes), CompactionResponse.Parser),
            _ => From(await kv.TxnAsync(user, bytes, null, origin), TxnResponse.Parser),
        };
    }

    private static async ValueTask<Answer> KeepAliveAsync(EtcdMember member, Credentials user, long lease, SimCall call)
    {
        (EtcdError error, long ttl) = await member.Leases.KeepAliveAsync(user, lease, call.Origin, CancellationToken.None);
        return new Answer(error, 0, new LeaseKeepAliveResponse { ID = lease, TTL = ttl });
    }

    private static async ValueTask<Answer> DefragmentAsync(EtcdMember member, Credentials user)
    {
        try
        {
            return new Answer(await member.Maintenance.DefragmentAsync(user), 0);
        }
        catch (Exception e) when (e is OperationCanceledException or Storage.InvalidDatabaseException)
        {
            // A received snapshot has replaced the database, or it is damaged. A real client gets an error too.
            return new Answer(EtcdError.RequestCanceled, 0);
        }
    }

    /// <summary>As a client certificate would name it: no password is hashed, no token has to arrive.</summary>
    private static Credentials Credentials(string user) => new(Token: null, CommonName: user);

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
