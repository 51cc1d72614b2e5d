using System.Buffers;
using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Auth;
using Netcd.Core.State.V2;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using static Netcd.Protocol.Rpc.DowngradeRequest.Types;

namespace Netcd.Core.Tests;

/// <summary>Calls the methods that the server calls, as a caller inside the process.</summary>
internal static class LocalCalls
{
    public static ValueTask<ApplyResult> RangeAsync(this KvApi kv, Credentials user, ReadOnlySequence<byte> request) =>
        kv.RangeAsync(user, request, started: null, origin: default);

    public static ValueTask<ApplyResult> PutAsync(this KvApi kv, byte[] request, Credentials user = default) =>
        kv.PutAsync(user, new(request), origin: default);

    public static ValueTask<ApplyResult> DeleteRangeAsync(this KvApi kv, byte[] request, Credentials user = default) =>
        kv.DeleteRangeAsync(user, new(request), origin: default);

    public static ValueTask<ApplyResult> TxnAsync(this KvApi kv, Credentials user, ReadOnlySequence<byte> request) =>
        kv.TxnAsync(user, request, started: null, origin: default);

    public static ValueTask<ApplyResult> CompactAsync(this KvApi kv, byte[] request) =>
        kv.CompactAsync(default, new(request));

    public static ValueTask<ApplyResult> GrantAsync(
        this LeaseApi leases, LeaseGrantRequest request, Credentials user = default) =>
        leases.GrantAsync(user, request, origin: default);

    public static ValueTask<ApplyResult> RevokeAsync(
        this LeaseApi leases, LeaseRevokeRequest request, Credentials user = default) =>
        leases.RevokeAsync(user, request, origin: default);

    public static ValueTask<(EtcdError Error, long Ttl)> KeepAliveAsync(
        this LeaseApi leases, long lease, CancellationToken cancellation) =>
        leases.KeepAliveAsync(default, lease, origin: default, cancellation);

    public static async ValueTask<(EtcdError Error, LeaseTimeToLiveResponse? Status)> TimeToLiveAsync(
        this LeaseApi leases, LeaseTimeToLiveRequest request, CancellationToken cancellation)
    {
        ApplyResult result = await leases.TimeToLiveAsync(default, request, origin: default, cancellation);
        return (result.Error, ((EncodedLease?)result.Response)?.Decode());
    }

    public static ValueTask<ApplyResult> ChangeAsync(
        this AuthApi auth, InternalRequestKind kind, IMessage request, string user = AuthCaller.Root) =>
        auth.ChangeAsync(new Credentials(Token: null, user), kind, request, origin: default);

    public static ValueTask<V2Result> ProposeAsync(this V2Api v2, V2Request request) =>
        v2.ProposeAsync(request, origin: default);

    public static async ValueTask<EtcdError> DowngradeAsync(
        this MaintenanceApi maintenance, DowngradeAction action, string version) =>
        (await maintenance.DowngradeAsync(default, new DowngradeRequest { Action = action, Version = version })).Error;
}
