using System.Text;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;
using Netcd.Server.Limits;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Grpc;

/// <summary>
/// Logs who was refused and why, at most once a second for each client and kind of error. Applications often report
/// only the error, so the log must name the user and the key. Thread-safe.
/// </summary>
internal sealed class RefusalLog(CallerAuthenticator callers, TimeProvider clock, ILog log)
{
    private const int MaxKeyBytes = 200;

    private readonly RateBuckets _linesPerClient = new(1, clock);
    private readonly RateBuckets _lines = new(50, clock);

    /// <summary>Returns whether a call has ended with an error that is logged.</summary>
    public static bool Covers(RpcCall call) => call.Status.Code switch
    {
        RpcStatusCode.ResourceExhausted or RpcStatusCode.PermissionDenied or RpcStatusCode.Unauthenticated => true,
        RpcStatusCode.NotFound => call.Status.Message == EtcdError.LeaseNotFound.Message(),

        // Monitors ask for the status without a user all the time.
        RpcStatusCode.InvalidArgument => call.Method.Name != "Status"
            && (call.Status.Message == EtcdError.UserEmpty.Message()
                || call.Status.Message == EtcdError.AuthOldRevision.Message()),
        RpcStatusCode.Unknown => call.Status.Message.StartsWith("auth: ", StringComparison.Ordinal),
        _ => false,
    };

    /// <summary>Logs a refusal unless that would exceed the rate.</summary>
    /// <param name="call">The call.</param>
    /// <param name="key">The first key of its request, if it has one.</param>
    /// <param name="error">The reason.</param>
    public void Write(RpcCall call, ReadOnlySpan<byte> key, string error)
    {
        (string? user, string remote) = (callers.UserOf(call), ClientAddress.Of(call));
        if (_linesPerClient.Reserve($"{user ?? ClientAddress.HostOf(remote)} {error}", default) == default
            && _lines.Reserve("", default) == default)
        {
            log.Warn("refused a request",
            [
                ("user", user ?? ""), ("remote", remote), ("method", call.Path),
                ("prefix", Core.Runtime.Scheduling.Flow.PrefixOf(key)),
                ("key", Encoding.UTF8.GetString(key[..Math.Min(key.Length, MaxKeyBytes)])), ("error", error),
            ]);
        }
    }
}
