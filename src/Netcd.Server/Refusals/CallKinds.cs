using System.Buffers;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Refusals;

/// <summary>Says what a gRPC call needs from a member. Pure.</summary>
internal static class CallKinds
{
    public const string Range = "/etcdserverpb.KV/Range";
    public const string RangeStream = "/etcdserverpb.KV/RangeStream";
    public const string Txn = "/etcdserverpb.KV/Txn";
    public const string MemberList = "/etcdserverpb.Cluster/MemberList";
    public const string Watch = "/etcdserverpb.Watch/Watch";
    public const string KeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive";

    /// <summary>Returns the kind of a method. If the request decides, this is the kind that needs less.</summary>
    public static ClientCalls Of(RpcMethod method) => (method.Service, method.Name) switch
    {
        ("etcdserverpb.KV", "Range" or "RangeStream" or "Txn") or (_, "LeaseLeases") => ClientCalls.LocalReads,
        ("netcd.Sharing", _) or (_, "MemberList") => ClientCalls.Rescue,
        ("etcdserverpb.Maintenance", "Status" or "Snapshot") => ClientCalls.Rescue,
        ("etcdserverpb.Maintenance", "Defragment" or "Hash" or "HashKV") => ClientCalls.LocalMaintenance,
        ("etcdserverpb.Maintenance" or "etcdserverpb.Cluster", _) => ClientCalls.Management,
        ("grpc.health.v1.Health", _) => ClientCalls.Health,
        (_, "Authenticate") => ClientCalls.Logins,
        _ => ClientCalls.Keys,
    };

    /// <summary>Returns the kind of a request. The handler of its method reports a malformed one.</summary>
    public static ClientCalls Of(RpcMethod method, in ReadOnlySequence<byte> request) => method.Path switch
    {
        Range or RangeStream when IsLinearizable(SpanOf(request)) => ClientCalls.Keys,
        Txn when NeedsLeader(SpanOf(request)) => ClientCalls.Keys,
        MemberList when MemberListRequest.Parser.ParseFrom(request).Linearizable => ClientCalls.Management,
        _ => Of(method),
    };

    /// <summary>Returns whether a call of a method may stay open for as long as its client likes.</summary>
    public static bool IsEndless(string methodName) =>
        methodName is "Watch" or "LeaseKeepAlive" or "Observe" or "Lock" or "Campaign";

    /// <summary>Returns whether a call asks to fail instead of waiting if the member has no leader.</summary>
    public static bool RequiresLeader(RpcCall call) => call.GetMetadata("hasleader") == "true";

    /// <summary>Returns the bytes of a request, which are copied if they are in several pieces.</summary>
    public static ReadOnlySpan<byte> SpanOf(in ReadOnlySequence<byte> request) =>
        request.IsSingleSegment ? request.FirstSpan : request.ToArray();

    private static bool IsLinearizable(ReadOnlySpan<byte> request) =>
        RangeRequestView.TryParse(request, out RangeRequestView range) && !range.Serializable;

    private static bool NeedsLeader(ReadOnlySpan<byte> request)
    {
        if (!TxnRequestView.TryParse(request, out TxnRequestView txn))
        {
            return false;
        }

        using (txn)
        {
            return !TxnFacts.IsReadOnly(txn) || !TxnFacts.IsSerializable(txn);
        }
    }
}
