using Netcd.Core.Api;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Quotas;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;
using Netcd.Server.Grpc;
using Netcd.Server.Limits;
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

    private readonly RefusalLog _refusals = new(callers, clock, log);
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
        if (RefusalLog.Covers(call))
        {
            OnRefused(call);
        }
    }

    private void Count(RpcCall call, long times)
    {
        if (Overload.AppliesTo(call.Method) || call.Method.Name is "Watch" or "LeaseKeepAlive" or "Snapshot")
        {
            using RequestBytes request = RequestOf(call);
            long written = call.Method.Name switch
            {
                "Put" or "DeleteRange" => call.ReceivedMessageSize,
                "Txn" when QuotaCost.HasPut(request.Span) => call.ReceivedMessageSize,
                "LeaseGrant" => WriteRate.RecordOverhead,
                _ => 0,
            };

            // An operator who looks for the busiest client in the console must not become it.
            if (written > 0 || !ClientAddress.IsConsole(call))
            {
                totals.Add(FlowOf(call, KeyOf(call, request.Span)), new FlowCost
                {
                    Requests = times * call.SentMessages,
                    Written = times * written,
                    Read = times * call.SentMessages * call.SentMessageSize,
                });
            }
        }
    }

    private void OnRefused(RpcCall call)
    {
        using RequestBytes request = RequestOf(call);
        ReadOnlySpan<byte> key = KeyOf(call, request.Span);
        _refusals.Write(call, key, call.Status.Message);

        // A full queue has already counted its refusal.
        if (call.Status.Code == RpcStatusCode.ResourceExhausted
            && call.Status.Message != EtcdError.TooManyRequests.Message())
        {
            totals.Add(FlowOf(call, key), new FlowCost { Refused = 1 });
        }
    }

    private static RequestBytes RequestOf(RpcCall call) => RequestBytes.Of(
        call.Method.Name is "Range" or "Put" or "DeleteRange" or "Txn" ? call.ReceivedMessage : default);

    private static ReadOnlySpan<byte> KeyOf(RpcCall call, ReadOnlySpan<byte> request) =>
        RequestCost.FirstKey(request, call.Method.Name == "Txn");

    private Flow FlowOf(RpcCall call, ReadOnlySpan<byte> key)
    {
        // A client that connects for each request would otherwise be spread over many cheap flows.
        Flow flow = scheduling.OriginOf(call).FlowOf(key);
        return flow with { Connection = ClientAddress.HostOf(flow.Connection) + ":" };
    }
}
