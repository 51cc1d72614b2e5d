using System.Diagnostics;
using System.Net;
using Netcd.Core.Membership;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Tracing;

/// <summary>
/// Makes a span of a call when its caller records the trace; of calls without a trace, of so many per million. Names of attributes changed with the
/// releases of etcd, and since 3.7 each request in a call has a span too.
/// </summary>
/// <param name="samplesPerMillion">0 to 1000000.</param>
/// <param name="release">Whose spans they are.</param>
/// <param name="clock">The clock of the server's time stamps.</param>
internal sealed class CallTracing(int samplesPerMillion, EtcdRelease release, TimeProvider clock) : RpcInterceptor
{
    private readonly bool _hasRequests = release.IsSince(EtcdRelease.V37.Line);

    /// <inheritdoc/>
    public override void OnStarted(RpcCall call)
    {
        bool isTraced = ActivityContext.TryParse(
            call.GetMetadata("traceparent"), call.GetMetadata("tracestate"), isRemote: true, out ActivityContext parent)
            ? parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
            : Random.Shared.Next(1_000_000) < samplesPerMillion;
        if (isTraced)
        {
            DateTimeOffset start = clock.GetUtcNow() - clock.GetElapsedTime(call.StartTimestamp);
            Activity? span = CallTrace.Start(call.Path[1..], ActivityKind.Server, parent, start);
            call.State = span is null ? null : new CallTrace(span);
        }
    }

    /// <inheritdoc/>
    public override void OnMessageReceived(RpcCall call)
    {
        if (_hasRequests)
        {
            (call.State as CallTrace)?.Begin(call);
        }
    }

    /// <inheritdoc/>
    public override void OnMessageSent(RpcCall call)
    {
        if (_hasRequests)
        {
            (call.State as CallTrace)?.OnAnswer(call);
        }
    }

    /// <inheritdoc/>
    public override void OnCompleted(RpcCall call)
    {
        if (call.State is CallTrace trace)
        {
            Describe(call, trace.Call);
            trace.End();
        }
    }

    private void Describe(RpcCall call, Activity span)
    {
        foreach ((string key, object value) in _hasRequests ? Since37(call) : Before37(call))
        {
            span.SetTag(key, value);
        }

        // What the caller did wrong is no error of the server.
        if (call.Status.Code is RpcStatusCode.Unknown or RpcStatusCode.DeadlineExceeded or RpcStatusCode.Unimplemented
            or RpcStatusCode.Internal or RpcStatusCode.Unavailable or RpcStatusCode.DataLoss)
        {
            span.SetStatus(ActivityStatusCode.Error, call.Status.Message);
        }
    }

    private static IEnumerable<(string, object)> Since37(RpcCall call)
    {
        yield return ("rpc.method", call.Path[1..]);
        yield return ("rpc.system.name", "grpc");
        int colon = call.Authority.LastIndexOf(':');
        if (int.TryParse(call.Authority.AsSpan(colon + 1), out int port))
        {
            yield return ("server.address", call.Authority[..colon].Trim('[', ']'));
            yield return ("server.port", port);
        }

        yield return ("rpc.response.status_code", NameOf(call.Status.Code));
    }

    private IEnumerable<(string, object)> Before37(RpcCall call)
    {
        yield return ("rpc.system", "grpc");
        yield return ("rpc.service", call.Method.Service);
        yield return ("rpc.method", call.Method.Name);
        yield return ("rpc.grpc.status_code", (long)call.Status.Code);
        if (IPEndPoint.TryParse(call.Peer, out IPEndPoint? peer))
        {
            bool is36 = release.IsSince(EtcdRelease.V36.Line);
            yield return (is36 ? "net.sock.peer.addr" : "network.peer.address", peer.Address.ToString());
            yield return (is36 ? "net.sock.peer.port" : "network.peer.port", peer.Port);
        }
    }

    /// <summary>As gRPC writes it in capitals: <c>OUT_OF_RANGE</c>.</summary>
    private static string NameOf(RpcStatusCode code) => code switch
    {
        RpcStatusCode.OK => "OK",
        RpcStatusCode.Canceled => "CANCELLED",
        _ => string.Concat(code.ToString().Select(static (c, i) => char.IsUpper(c) && i > 0 ? "_" + c : char.ToUpperInvariant(c).ToString())),
    };
}
