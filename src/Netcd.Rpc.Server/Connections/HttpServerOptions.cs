using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Connections;

/// <summary>Settings of HTTP connections, whatever is served on them. Immutable.</summary>
internal abstract class HttpServerOptions
{
    /// <summary>Open calls per connection; more are refused by HTTP/2. Default: no limit.</summary>
    public uint MaxConcurrentStreams { get; init; } = uint.MaxValue;

    /// <summary>
    /// The bytes that a client may send on one stream ahead of the handler's reads. The window starts at 65,535 bytes,
    /// and grows to this size once the handler reads a large request. The default is 1 MiB.
    /// </summary>
    public int StreamWindowSize { get; init; } = 1024 * 1024;

    /// <summary>Flow-control window of one connection in bytes. Default: 4 MiB.</summary>
    public int ConnectionWindowSize { get; init; } = 4 * 1024 * 1024;

    /// <summary>How long a connection may be silent before the server pings; zero or infinite: never. Default: 2 h, etcd's.</summary>
    public TimeSpan KeepAliveInterval { get; init; } = TimeSpan.FromHours(2);

    /// <summary>How long a ping may stay unanswered before the connection is closed; zero or infinite: no limit. Default: 20 s, etcd's.</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>A client that pings more often than this is disconnected with ENHANCE_YOUR_CALM. Default: 5 s, etcd's.</summary>
    public TimeSpan MinPingInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a connection may take for its first bytes and for the headers of a request. Default: 5 min, etcd's.</summary>
    public TimeSpan HeaderTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long a connection without open requests is kept. Default: no limit, as in etcd.</summary>
    public TimeSpan IdleTimeout { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>How long the answer to a request that is not gRPC may take before its connection (of HTTP/2: its stream) is cut off; gRPC calls have deadlines of their own. Default: no limit, as in etcd.</summary>
    public TimeSpan AnswerTimeout { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Clock for deadlines.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Where the server reports what goes wrong outside of a call.</summary>
    public ILog Log { get; init; } = NullLog.Instance;

    /// <summary>Called for unexpected exceptions of handlers (not cancellation, not <see cref="RpcException"/>) after the call has failed. The host decides whether the process may continue.</summary>
    public Action<Exception>? OnHandlerCrash { get; init; }

    /// <summary>Logs the connections that the server closes.</summary>
    internal ProtocolErrorLog ProtocolErrors => field ??= new(this);

    /// <summary>Whether one of these time limits has passed. Zero and infinite ones never do.</summary>
    /// <param name="limit">The limit.</param>
    /// <param name="since">When it began, a timestamp of <see cref="Clock"/>.</param>
    /// <param name="now">Such a timestamp too.</param>
    internal bool IsOver(TimeSpan limit, long since, long now) => limit > TimeSpan.Zero && Clock.GetElapsedTime(since, now) >= limit;
}
