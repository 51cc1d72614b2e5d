using Netcd.Core.Api;
using Netcd.Core.Mvcc;
using Netcd.Core.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Grpc;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Sharing;

/// <summary>Adds the requests and bytes of calls to their flows, and logs refused requests. Thread-safe.</summary>
/// <remarks>
/// Finding the flow of a call is too expensive to do for every small put. The first messages of each window and all
/// large ones are counted exactly, and the rest are sampled at random intervals. The two counters are not synchronized,
/// because a lost update only moves a sample.
/// </remarks>
internal sealed class CallAccounting(
    FlowTotals totals, CallScheduling scheduling, CallerAuthenticator callers, TimeProvider clock, ILog log)
    : RpcInterceptor
{
    private const int ExactMessages = 500;
    private const int SampleInterval = 128;
    private const int LargeBytes = 16 << 10;

    private readonly RateBuckets _linesPerClient = new(1, clock);
    private readonly RateBuckets _lines = new(50, clock);
    private int _exactLeft = ExactMessages;
    private int _untilSample;

    public void BeginWindow() => _exactLeft = ExactMessages;

    /// <inheritdoc/>
    public override void OnMessageSent(RpcCall call)
    {
        if (_exactLeft > 0 || call.SentMessageSize >= LargeBytes || call.ReceivedMessageSize >= LargeBytes)
        {
            _exactLeft--;
            Count(call, 1);
        }
        else if (--_untilSample <= 0)
        {
            _untilSample = Random.Shared.Next(1, 2 * SampleInterval);
            Count(call, SampleInterval);
        }
    }

    /// <inheritdoc/>
    public override void OnCompleted(RpcCall call)
    {
        if (call.Status.Code == RpcStatusCode.ResourceExhausted)
        {
            OnRefused(call);
        }
    }

    private void Count(RpcCall call, long times)
    {
        if (Overload.AppliesTo(call.Method) || call.Method.Name is "Watch" or "LeaseKeepAlive" or "Snapshot")
        {
            Flow flow = FlowOf(call, out bool isWrite);
            totals.Add(flow, new FlowCost
            {
                Requests = times * call.SentMessages,
                Written = isWrite ? times * call.ReceivedMessageSize : 0,
                Read = times * call.SentMessages * call.SentMessageSize,
            });
        }
    }

    private void OnRefused(RpcCall call)
    {
        // A full queue has already counted its refusal.
        Flow flow = FlowOf(call, out _);
        bool isCounted = call.Status.Message == EtcdError.TooManyRequests.Message();
        totals.Add(flow, new FlowCost { Refused = isCounted ? 0 : 1 });
        if (_linesPerClient.Reserve(flow.Client, default) == default && _lines.Reserve("", default) == default)
        {
            log.Warn("refused a request",
            [
                ("user", callers.UserOf(call) ?? ""), ("remote", ClientAddress.Of(call)), ("method", call.Path),
                ("prefix", flow.Prefix), ("error", call.Status.Message),
            ]);
        }
    }

    private Flow FlowOf(RpcCall call, out bool isWrite)
    {
        string method = call.Method.Name;
        bool hasKey = method is "Range" or "Put" or "DeleteRange" or "Txn";
        using RequestBytes request = RequestBytes.Of(hasKey ? call.ReceivedMessage : default);
        isWrite = method is "Put" or "DeleteRange" || (method == "Txn" && QuotaCost.HasPut(request.Span));
        Flow flow = scheduling.OriginOf(call).FlowOf(RequestCost.FirstKey(request.Span, method == "Txn"));

        // A client that connects for each request would otherwise be spread over many cheap flows.
        return flow with { Connection = ClientAddress.HostOf(flow.Connection) + ":" };
    }
}
