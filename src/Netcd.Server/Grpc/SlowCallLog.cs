using Netcd.Primitives.GoText;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Grpc;

/// <summary>Logs unary calls that took longer than <c>--warning-unary-request-duration</c> in etcd's words; at level debug, all of them.</summary>
/// <param name="limit">How long a call may take; 0 or less: as long as it likes.</param>
/// <param name="stages">Knows where time went.</param>
/// <param name="recent">Told of every answer; null: nobody looks.</param>
/// <param name="callers">Identifies the user of a call.</param>
/// <param name="clock">The clock of the server's time stamps.</param>
/// <param name="log">Where to.</param>
internal sealed class SlowCallLog(TimeSpan limit, SlowStages stages, RecentCalls? recent, CallerAuthenticator callers, TimeProvider clock, ILog log) : RpcInterceptor
{
    private const string Message = "request stats";

    /// <inheritdoc/>
    public override void OnMessageSent(RpcCall call) => LogIfSlow(call, call.SentMessage, call.SentMessageSize);

    /// <summary>Calls that were answered have been looked at when they were.</summary>
    public override void OnCompleted(RpcCall call)
    {
        if (!call.HasResponseStarted)
        {
            LogIfSlow(call, [], 0);
        }
    }

    private void LogIfSlow(RpcCall call, ReadOnlySpan<byte> response, int responseSize)
    {
        if (call.Method.Kind != RpcMethodKind.Unary)
        {
            return;
        }

        long start = GatewayWait.StartOf(call, clock);
        TimeSpan taken = clock.GetElapsedTime(start);
        recent?.OnAnswered(call, taken);
        LogLevel level = log.IsEnabled(LogLevel.Debug) ? LogLevel.Debug : LogLevel.Warn;
        if (IsSlow(taken))
        {
            stages.Count(start, call.AdmittedTimestamp);
        }

        // In a flood every call is slow, and formatting lines that sampling drops would slow the member further.
        if ((level == LogLevel.Debug || IsSlow(taken)) && !log.TrySkip(level, Message))
        {
            Write(call, level, taken, CallStats.Of(call, response, responseSize));
        }
    }

    private bool IsSlow(TimeSpan taken) => limit > TimeSpan.Zero && taken > limit;

    private void Write(RpcCall call, LogLevel level, TimeSpan taken, in CallStats stats)
    {
        var parts = stages.Of(call);
        LogField[] fields =
        [
            ("start time", clock.GetUtcNow() - taken), ("time spent", taken), ("remote", ClientAddress.Of(call)), ("response type", call.Path),
            ("request count", stats.RequestCount), ("request size", stats.RequestSize), ("response count", stats.ResponseCount),
            ("response size", stats.ResponseSize), ("request content", stats.Content), ("grpc code", call.Status.Code.ToString()),
            ("user", callers.UserOf(call) ?? ""),
            ("stages", string.Join(' ', parts.Select(static part => $"{part.Stage.Name}={GoDuration.Format(part.Time)}"))),
        ];
        if (level == LogLevel.Debug)
        {
            log.Debug(Message, fields);
        }
        else
        {
            log.Warn(Message, fields);
        }
    }
}
