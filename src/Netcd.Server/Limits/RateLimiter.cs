using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Limits;

/// <summary>
/// Limits the requests of each user and each connection. A call over the limit waits for its turn, and is refused when that is more than a second away.
/// What a large one has cost is known afterwards, and delays the next. Thread-safe.
/// </summary>
internal sealed class RateLimiter(LimitOptions limits, CallerAuthenticator callers, TimeProvider clock, MetricRegistry metrics) : RpcInterceptor
{
    private const int BytesPerUnit = 4096;
    private const int KeysPerUnit = 100;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly RateBuckets? _users = limits.MaxUserRate > 0 ? new(limits.MaxUserRate, clock) : null;
    private readonly RateBuckets? _connections = limits.MaxConnectionRate > 0 ? new(limits.MaxConnectionRate, clock) : null;
    private readonly Counter _delayed = metrics.Counter("netcd_delayed_requests_total",
        "Total number of requests delayed by the rate limit of their user or connection.");
    private readonly Counter _refused = Overload.RefusalsIn(metrics, "rate");

    /// <summary>Ends when the call may run.</summary>
    /// <exception cref="Rpc.RpcException">It is refused.</exception>
    public async ValueTask AdmitAsync(RpcCall call)
    {
        await callers.WaitForTokenAsync(call);
        TimeSpan wait = Overload.AppliesTo(call.Method) ? Reserve(call) : TimeSpan.Zero;
        if (wait > MaxWait)
        {
            _refused.Add();

            // A client that ignores the advice and repeats at once would keep a processor busy with refusals.
            await Task.Delay(MaxWait, clock);
            throw Overload.Refusal(call, wait - MaxWait);
        }

        if (wait > TimeSpan.Zero)
        {
            _delayed.Add();
            await Task.Delay(wait, clock);
        }
    }

    /// <inheritdoc/>
    public override void OnMessageReceived(RpcCall call) => ChargeExtra(call, call.ReceivedMessageSize / BytesPerUnit);

    /// <inheritdoc/>
    public override void OnMessageSent(RpcCall call)
    {
        // Counting keys is work too, however short the answer.
        bool isRange = call.Method.Name == "Range";
        long keys = isRange ? (long)ProtoReader.NumberIn(call.SentMessage, RangeResponse.CountFieldNumber) : 0;
        ChargeExtra(call, (call.SentMessageSize / BytesPerUnit) + (keys / KeysPerUnit));
    }

    private void ChargeExtra(RpcCall call, long units)
    {
        if (units > 0 && Overload.AppliesTo(call.Method))
        {
            _connections?.ChargeExtra(ClientAddress.Of(call), units);
            if (_users is not null && callers.UserOf(call) is { } user)
            {
                _users.ChargeExtra(user, units);
            }
        }
    }

    /// <summary>What a connection is refused costs its user nothing.</summary>
    private TimeSpan Reserve(RpcCall call)
    {
        TimeSpan ofConnection = _connections?.Reserve(ClientAddress.Of(call), MaxWait) ?? TimeSpan.Zero;
        TimeSpan ofUser = ofConnection <= MaxWait && _users is not null && callers.UserOf(call) is { } user ? _users.Reserve(user, MaxWait) : TimeSpan.Zero;
        return ofUser > ofConnection ? ofUser : ofConnection;
    }
}
