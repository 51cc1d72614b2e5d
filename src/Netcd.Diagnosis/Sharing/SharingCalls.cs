using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Connection;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;

namespace Netcd.Diagnosis.Sharing;

/// <summary>Calls <c>netcd.Sharing</c>, which etcd and the gRPC proxy do not have.</summary>
internal static class SharingCalls
{
    public const string Usage = "/netcd.Sharing/Usage";
    public const string Load = "/netcd.Sharing/Load";
    public const string Throttle = "/netcd.Sharing/Throttle";
    public const string Inspect = IMemberInspector.Method;

    public static Task<UsageResponse> UsageAsync(
        this EtcdClient client, ByteString prefix, int limit, CancellationToken cancellation = default) =>
        CallAsync(
            client, Usage, new UsageRequest { Prefix = prefix, Limit = limit }, UsageResponse.Parser, cancellation);

    public static Task<ClusterReport> LoadAsync(
        this EtcdClient client, bool isLocal = false, CancellationToken cancellation = default) =>
        CallAsync(client, Load, new LoadRequest { Local = isLocal }, ClusterReport.Parser, cancellation);

    public static Task<ClusterReport> ThrottleAsync(this EtcdClient client, Throttle throttle, bool isLocal = false) =>
        CallAsync(client, Throttle, new ThrottleRequest { Throttle = throttle, Local = isLocal }, ClusterReport.Parser);

    public static Task<MemberReport> InspectAsync(this EtcdClient client, InspectRequest request) =>
        CallAsync(client, Inspect, request, MemberReport.Parser);

    /// <summary>Lists the members without a quorum, also through a gRPC proxy.</summary>
    public static Task<Protocol.Rpc.MemberListResponse> ListMembersAsync(this EtcdClient client) =>
        client.Cluster.ListBehindProxyAsync(default);

    /// <summary>Returns null if the server lacks the method or the user lacks the permission.</summary>
    public static async Task<T?> IfOfferedAsync<T>(this Task<T> call)
        where T : class
    {
        try
        {
            return await call;
        }
        catch (RpcException e) when (e.Code is RpcStatusCode.Unimplemented or RpcStatusCode.PermissionDenied)
        {
            return null;
        }
    }

    private static Task<T> CallAsync<TRequest, T>(
        EtcdClient client, string path, TRequest request, MessageParser<T> parser, CancellationToken token = default)
        where TRequest : class, IMessage<TRequest>
        where T : class, IMessage<T> =>
        client.Maintenance.Calls.CallAsync(path, request, parser, Repeat.IfUnavailable, token);
}
