using Netcd.Core.Api;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Auth;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;

namespace Netcd.Server.Grpc;

/// <summary><c>etcdserverpb.Lease</c>.</summary>
internal sealed class LeaseService(
    LeaseApi leases, CallerAuthenticator callers, ResponseWriter responses, CallScheduling scheduling,
    LeaseListSender lists)
{
    private const long BytesPerListedLease = 12;

    private readonly RenewalStreams _renewals = new();

    public void Register(RpcServiceTable table)
    {
        table.Unary("/etcdserverpb.Lease/LeaseGrant", LeaseGrantRequest.Parser, Grant);
        table.Unary("/etcdserverpb.Lease/LeaseRevoke", LeaseRevokeRequest.Parser, Revoke);
        table.BidiStream("/etcdserverpb.Lease/LeaseKeepAlive", KeepAlive);
        table.Unary("/etcdserverpb.Lease/LeaseTimeToLive", LeaseTimeToLiveRequest.Parser, TimeToLive);
        table.Unary("/etcdserverpb.Lease/LeaseLeases", LeaseLeasesRequest.Parser, List);
    }

    private ValueTask<LeaseGrantResponse?> Grant(RpcCall call, LeaseGrantRequest request) =>
        responses.CompleteAsync<LeaseGrantResponse>(
            call,
            leases.GrantAsync(callers.CredentialsOf(call), request, scheduling.OriginOf(call)),
            static (response, header) => response.Header = header);

    private ValueTask<LeaseRevokeResponse?> Revoke(RpcCall call, LeaseRevokeRequest request) =>
        responses.CompleteAsync<LeaseRevokeResponse>(
            call,
            leases.RevokeAsync(callers.CredentialsOf(call), request, scheduling.OriginOf(call)),
            static (response, header) => response.Header = header);

    private ValueTask<LeaseTimeToLiveResponse?> TimeToLive(RpcCall call, LeaseTimeToLiveRequest request) => request.Keys
        ? lists.SendAsync(
            call,
            leases.Lessor.KeySize(request.ID),
            () => leases.TimeToLiveAsync(
                callers.CredentialsOf(call), request, scheduling.OriginOf(call), call.Cancellation),
            LeaseTimeToLiveResponse.Parser,
            asksLeader: true)
        : LookUp(call, request);

    private ValueTask<LeaseTimeToLiveResponse?> LookUp(RpcCall call, LeaseTimeToLiveRequest request) =>
        responses.CompleteAsync<LeaseTimeToLiveResponse>(
            call, DecodeTimeToLiveAsync(call, request), static (response, header) => response.Header = header);

    private async ValueTask<ApplyResult> DecodeTimeToLiveAsync(RpcCall call, LeaseTimeToLiveRequest request)
    {
        ApplyResult result = await leases.TimeToLiveAsync(
            callers.CredentialsOf(call), request, scheduling.OriginOf(call), call.Cancellation);
        return result with { Response = ((EncodedLease?)result.Response)?.Decode() };
    }

    private ValueTask<LeaseLeasesResponse?> List(RpcCall call, LeaseLeasesRequest request) =>
        lists.SendAsync(
            call,
            (leases.Lessor.Count, leases.Lessor.Count * BytesPerListedLease),
            () => new(leases.List(callers.CredentialsOf(call))),
            LeaseLeasesResponse.Parser);

    private async ValueTask KeepAlive(RpcCall call)
    {
        using IDisposable? token = callers.HoldToken(call);
        Credentials credentials = callers.CredentialsOf(call);
        await _renewals.ServeAsync(call, async id =>
        {
            var response = new LeaseKeepAliveResponse { ID = id, Header = responses.Header() };
            (EtcdError error, response.TTL) =
                await leases.KeepAliveAsync(credentials, id, scheduling.OriginOf(call), call.Cancellation);
            return error == EtcdError.None
                ? response
                : throw new RpcException((RpcStatusCode)error.Code(), error.Message());
        });
    }
}
