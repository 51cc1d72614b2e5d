using System.Globalization;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Limits;

/// <summary>What the limits on clients have in common: which calls they apply to, and how one is refused.</summary>
internal static class Overload
{
    /// <summary>The trailer in which gRPC servers say when to come back, in milliseconds.</summary>
    public const string PushbackTrailer = "grpc-retry-pushback-ms";

    /// <summary>Whether a method adds load. What keeps or frees something (renewals, revocations, unlocks, compactions), health and administration always pass.</summary>
    public static bool AppliesTo(RpcMethod method) =>
        method.Name is "Range" or "RangeStream" or "Put" or "DeleteRange" or "Txn" or "LeaseGrant" or "Lock" or "Campaign";

    /// <summary>Counts the refusals by one limit.</summary>
    public static Counter RefusalsIn(MetricRegistry metrics, string limit) =>
        metrics.Counters("netcd_refused_requests_total",
            "Total number of requests rejected by a client limit.", "limit").With(limit);

    /// <summary>The error of a call that had no effect, with the code and text that etcd's clients know.</summary>
    public static RpcException Refusal(RpcCall call, TimeSpan retryAfter)
    {
        call.AddTrailer(PushbackTrailer, Math.Ceiling(retryAfter.TotalMilliseconds).ToString(CultureInfo.InvariantCulture));
        return new RpcException(RpcStatusCode.ResourceExhausted, EtcdError.TooManyRequests.Message());
    }
}
