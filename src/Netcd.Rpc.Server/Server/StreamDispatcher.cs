using Microsoft.AspNetCore.Http;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Http;
using Netcd.Rpc.Http2;
using Netcd.Rpc.Http2.Frames;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Server;

/// <summary>
/// Answers the requests of one HTTP/2 connection: gRPC calls by the listener's methods, the rest by its HTTP handler. Unary calls run on the
/// connection's loop as long as they are quick.
/// </summary>
/// <param name="services">Methods of the listener; null: it serves no gRPC.</param>
/// <param name="application">The HTTP handler of the listener.</param>
/// <param name="settings">What all calls share.</param>
/// <param name="opened">Ends when gRPC calls are answered; cancelled when the server stops before.</param>
internal sealed class StreamDispatcher(RpcServiceTable? services, HttpApplication application, CallSettings settings, Task opened) : IStreamDispatcher
{
    private readonly SlowMethods _slow = new();

    /// <inheritdoc/>
    public Task Opened { get; } = services is null ? Task.CompletedTask : opened;

    /// <inheritdoc/>
    public OutputBudget Output => settings.Output;

    /// <inheritdoc/>
    public BurstLane Bursts => settings.Bursts;

    /// <summary>Whether the listener has gRPC methods.</summary>
    public bool ServesGrpc => services is not null;

    /// <inheritdoc/>
    public void Start(Http2Stream stream)
    {
        if (!TryPrepare(stream, out RpcMethod? method))
        {
            return;
        }

        switch (method?.Kind)
        {
            case RpcMethodKind.Unary when !_slow.TakesPool(method.Index):
                // Only this loop reuses the call, so its timestamp is still valid after the call has ended.
                RpcCall call = CallFor(stream, method);
                _ = call.Run(method, services!);
                _slow.OnRun(method.Index, settings.Clock.GetElapsedTime(call.StartTimestamp));
                break;
            case RpcMethodKind.BidiStream:
                Run(stream);
                break;
            default:
                ThreadPool.UnsafeQueueUserWorkItem(stream, preferLocal: false);
                break;
        }
    }

    /// <summary>Starts a call that has no connection, so a slow one delays only its caller. Thread-safe.</summary>
    /// <param name="stream">The call.</param>
    /// <param name="mayRunHere">Whether a handler that would run on a connection's loop may use this thread.</param>
    public void StartLocal(Http2Stream stream, bool mayRunHere)
    {
        if (!TryPrepare(stream, out RpcMethod? method))
        {
            return;
        }

        if (mayRunHere && method?.Kind is RpcMethodKind.Unary or RpcMethodKind.BidiStream)
        {
            Run(stream);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(stream, preferLocal: false);
        }
    }

    /// <inheritdoc/>
    public void Run(Http2Stream stream)
    {
        var method = (RpcMethod?)stream.Endpoint;
        if (services is not null && (method is not null || stream.IsGrpc))
        {
            _ = CallFor(stream, method).Run(method, services);
        }
        else if (services is not null && !application.HasHandler)
        {
            RefuseContentType(stream);
        }
        else
        {
            _ = RunHttpAsync(new Http2Exchange(stream, application));
        }
    }

    /// <summary>Finds the method of a request.</summary>
    /// <returns>False if the request runs later, because the server is not open yet.</returns>
    private bool TryPrepare(Http2Stream stream, out RpcMethod? method)
    {
        if (!Opened.IsCompletedSuccessfully)
        {
            if (stream.IsGrpc)
            {
                _ = RunWhenOpenAsync(stream);
                method = null;
                return false;
            }

            stream.Connection.ReleaseOutput();
        }

        stream.Endpoint = method = stream.IsGrpc ? services?.Find(stream.Head.Path) : null;
        bool mayNeedMemory = !stream.IsGrpc || method?.OneRequestHandler is not null;
        stream.Upload = mayNeedMemory ? UploadState.Undecided : UploadState.Admitted;
        return true;
    }

    /// <summary>The object for a call. That of a unary call is used again; a stream's call may be known to other threads, so it is not.</summary>
    private RpcCall CallFor(Http2Stream stream, RpcMethod? method)
    {
        RpcCall call = method is { Kind: RpcMethodKind.Unary }
            ? (RpcCall)(stream.IdleHandler ??= new RpcCall(stream, settings))
            : new RpcCall(stream, settings);
        stream.Handler = call;
        return call;
    }

    private async Task RunWhenOpenAsync(Http2Stream stream)
    {
        await opened.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!opened.IsCompletedSuccessfully)
        {
            // Not processed, so that the client may send it elsewhere.
            stream.Connection.Reset(stream, Http2Error.RefusedStream);
        }

        if (stream.IsOver)
        {
            stream.Connection.HandlerEnded(stream, isReusable: true);
            return;
        }

        stream.Endpoint = services!.Find(stream.Head.Path);
        Run(stream);
    }

    private async Task RunHttpAsync(Http2Exchange exchange)
    {
        await application.RunAsync(new HttpRequestContext(exchange.Features));
        await exchange.EndAsync();
    }

    private static void RefuseContentType(Http2Stream stream)
    {
        var status = new RpcStatus(RpcStatusCode.InvalidArgument, $"invalid gRPC request content-type \"{stream.Head.ContentType}\"");
        stream.Connection.EndResponse(
            stream, ResponseHead.Of(StatusCodes.Status415UnsupportedMediaType, GrpcContentType.Value, null), ResponseTrailers.Of(status, null));
        stream.Connection.HandlerEnded(stream, isReusable: true);
    }
}
