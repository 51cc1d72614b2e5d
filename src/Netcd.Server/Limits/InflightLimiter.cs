using Netcd.Rpc.Calls;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Limits;

/// <summary>Bounds the bytes of requests that are being served and of large ranges that are being sent. Small and large ones cannot crowd each other out. Thread-safe.</summary>
internal sealed class InflightLimiter : RpcInterceptor
{
    private const int MaxSmallBytes = 16 << 10;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);

    private readonly long _limit;
    private readonly Counter _refused;
    private long _small;
    private long _large;

    /// <summary>Creates the limiter.</summary>
    /// <param name="limit">Bytes; a quarter of them is for small requests.</param>
    /// <param name="metrics">Takes its series.</param>
    public InflightLimiter(long limit, MetricRegistry metrics)
    {
        _limit = limit;
        _refused = Overload.RefusalsIn(metrics, "memory");
        metrics.GaugeFrom("netcd_inflight_bytes",
            "Bytes of requests and large responses that currently count against --max-inflight-bytes.",
            () => Volatile.Read(ref _small) + Volatile.Read(ref _large));
    }

    /// <inheritdoc/>
    public override void OnMessageReceived(RpcCall call)
    {
        if (Overload.AppliesTo(call.Method))
        {
            Take(call, call.ReceivedMessageSize);
        }
    }

    /// <inheritdoc/>
    public override void OnCompleted(RpcCall call)
    {
        if (Overload.AppliesTo(call.Method))
        {
            Release(call.ReceivedMessageSize);
        }
    }

    /// <summary>Counts bytes until <see cref="Release"/>, which must follow even a refusal. What is alone always passes, or it never could.</summary>
    /// <exception cref="Rpc.RpcException">They do not fit.</exception>
    public void Take(RpcCall call, long bytes)
    {
        long total = Interlocked.Add(ref TotalFor(bytes), bytes);
        if (total > bytes && total > _limit / 4 * (bytes <= MaxSmallBytes ? 1 : 3))
        {
            _refused.Add();
            throw Overload.Refusal(call, RetryAfter);
        }
    }

    /// <summary>Gives back what was taken.</summary>
    public void Release(long bytes) => Interlocked.Add(ref TotalFor(bytes), -bytes);

    private ref long TotalFor(long bytes) => ref bytes <= MaxSmallBytes ? ref _small : ref _large;
}
