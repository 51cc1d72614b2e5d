using Netcd.Rpc.Calls;
using Netcd.Rpc.Connections;

namespace Netcd.Rpc.Server;

/// <summary>Settings of a <see cref="RpcServer"/>. Read once, when the server is created; what concerns gRPC calls when it opens for them.</summary>
internal sealed class RpcServerOptions : HttpServerOptions
{
    /// <summary>
    /// Whether the ports open before gRPC calls can be answered: other requests are served at once, calls wait for
    /// <see cref="RpcServer.Open"/>, and gRPC clients do not yet consider the connection ready.
    /// </summary>
    public bool OpensLater { get; init; }

    /// <summary>Where to listen. At least one.</summary>
    public IList<RpcListener> Listeners { get; } = [];

    /// <summary>Called around every gRPC call, first to last.</summary>
    public IList<RpcInterceptor> Interceptors { get; } = [];

    /// <summary>
    /// Asked before the handler of every method in a table, after the interceptors; may wait. <see cref="RpcCall.Fail(RpcStatusCode, string)"/>
    /// answers the call without running the handler. Null: every call is admitted.
    /// </summary>
    public Func<RpcCall, ValueTask>? Admission { get; set; }

    /// <summary>Schedules large uploads and TLS handshakes. Null lets all of them proceed immediately.</summary>
    public IServerResources? Resources { get; set; }

    /// <summary>Largest request message in bytes, after decompression too. Larger ones end the call with code 8. Default: 2 MiB, etcd's.</summary>
    public int MaxReceiveMessageSize { get; init; } = 2 * 1024 * 1024;

    /// <summary>Largest response message in bytes. Default: none (2^31-1).</summary>
    public int MaxSendMessageSize { get; init; } = int.MaxValue;

    /// <summary>Open connections of all listeners; more are closed at once. Null: no limit.</summary>
    public long? MaxConnections { get; init; }

    /// <summary>The number of connections beyond <see cref="MaxConnections"/> that later ones may replace.</summary>
    internal int MaxVisitors { get; init; }

    /// <summary>Receives the reason of each failed TLS handshake, on any thread.</summary>
    internal Action<string>? OnRejected { get; init; }

    /// <summary>The time from an accept to the end of the TLS handshake. Default: 10 s, as in etcd.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Status of the calls that are still open when the server stops waiting for them.</summary>
    public RpcStatus ShutdownStatus { get; init; } = new(RpcStatusCode.Unavailable, "transport is closing");

    /// <summary>Says by its name whether a method may never end by itself, so that a stop does not wait.</summary>
    public Func<string, bool> IsEndless { get; init; } = static _ => false;
}
