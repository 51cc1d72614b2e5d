using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Connections;

/// <summary>Logs why the server closed an HTTP/2 connection. Thread-safe.</summary>
internal sealed class ProtocolErrorLog(HttpServerOptions options)
{
    /// <summary>The reason that grpc-go gives to a client that pings too often.</summary>
    public const string TooManyPings = "too_many_pings";

    private long _nextWarning = long.MinValue;

    /// <summary>Warns of frequent pings at most once a second. Other reasons are logged at the debug level.</summary>
    public void Write(string peer, string reason)
    {
        (long now, long next) = (options.Clock.GetTimestamp(), Volatile.Read(ref _nextWarning));
        if (reason == TooManyPings && now >= next
            && Interlocked.CompareExchange(ref _nextWarning, now + options.Clock.TimestampFrequency, next) == next)
        {
            options.Log.Warn(
                "closed the connection of a client that pings too often or without an open call; "
                + "lengthen its keepalive time, or lower --grpc-keepalive-min-time",
                [("remote-addr", peer), ("error", reason), ("grpc-keepalive-min-time", options.MinPingInterval)]);
        }
        else
        {
            options.Log.Debug("closed HTTP/2 connection", [("remote-addr", peer), ("error", reason)]);
        }
    }
}
