using System.Buffers;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Netcd.Rpc.Wire;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Calls;

// The way of a call through the server. Run is the hot path: it ends synchronously when the request is there and the handler does.
internal sealed partial class RpcCall
{
    internal static readonly RpcStatus ClientGone = new(RpcStatusCode.Canceled, "context canceled");

    private ValueTask _handling;
    private Action? _onHandled;

    /// <summary>Starts serving one call, which may outlast the returned task.</summary>
    internal Task Run(RpcMethod? method, RpcServiceTable table)
    {
        try
        {
            if (Begin(method, table))
            {
                if (method is not null && _settings.Admission is { } admission)
                {
                    ValueTask admitted = admission(this);
                    if (!admitted.IsCompletedSuccessfully)
                    {
                        return AwaitAdmission(admitted, method);
                    }

                    admitted.GetAwaiter().GetResult();
                }

                if (_status.IsOK)
                {
                    ValueTask handled;
                    if (method?.OneRequestHandler is { } handler)
                    {
                        if (!_request.TryReadSingle(out ReadOnlySequence<byte> request))
                        {
                            return ReadAndRun(handler);
                        }

                        handled = handler(this, request);
                    }
                    else
                    {
                        handled = (method?.StreamHandler ?? table.Unknown!)(this);
                    }

                    if (!handled.IsCompletedSuccessfully)
                    {
                        _handling = handled;
                        _handling.GetAwaiter().UnsafeOnCompleted(_onHandled ??= OnHandled);
                        return Task.CompletedTask;
                    }

                    handled.GetAwaiter().GetResult();
                }
            }
        }
        catch (Exception e)
        {
            FailWith(e);
        }

        if (RefusalDelay > TimeSpan.Zero)
        {
            return EndRefusedAsync();
        }

        End();
        return Task.CompletedTask;
    }

    /// <summary>
    /// Waits for the one task that writes the responses of a stream while the handler reads its requests. If that task
    /// fails, the call ends with an error immediately, because a client cannot tell a silent stream from an idle one.
    /// </summary>
    /// <returns>A task that completes after the writer has ended, and that does not fail.</returns>
    public async Task SuperviseWriterAsync(Task writer)
    {
        try
        {
            await writer;
        }
        catch (Exception e)
        {
            // Go's client resumes a watch after "internal", and would fail at the same response forever.
            _lifetime.AbortForWriter(e is OutOfMemoryException ? ReportNoMemory(e) : StatusOf(e));
        }
    }

    private RpcStatus ReportNoMemory(Exception exception)
    {
        _settings.Log.Error(
            "ended a gRPC stream because its response does not fit in memory",
            [("method", Path), ("remote-addr", Peer), ("error", exception.Message)]);
        return new RpcStatus(
            RpcStatusCode.ResourceExhausted,
            "the response does not fit in the server's memory; request less data, or give the server more memory");
    }

    private async Task AwaitAdmission(ValueTask admitted, RpcMethod method)
    {
        try
        {
            await admitted;
        }
        catch (Exception e)
        {
            FailWith(e);
        }

        AdmittedTimestamp = _settings.Clock.GetTimestamp();
        if (!_status.IsOK)
        {
            await EndRefusedAsync();
        }
        else if (method.OneRequestHandler is { } handler)
        {
            await ReadAndRun(handler);
        }
        else
        {
            await StartStream(method.StreamHandler!);
        }
    }

    private async Task EndRefusedAsync()
    {
        if (RefusalDelay > TimeSpan.Zero)
        {
            using ITimer limit = _settings.Clock.CreateTimer(
                _ => _lifetime.Abort(_status), null, RefusalDelay, Timeout.InfiniteTimeSpan);
            await _request.WaitForFirstByteAsync();
        }

        End();
    }

    private async Task StartStream(Func<RpcCall, ValueTask> handler)
    {
        try
        {
            await handler(this);
        }
        catch (Exception e)
        {
            FailWith(e);
        }

        End();
    }

    private async Task ReadAndRun(Func<RpcCall, ReadOnlySequence<byte>, ValueTask> handler)
    {
        try
        {
            await handler(this, await _request.ReadSingleAsync());
        }
        catch (Exception e)
        {
            FailWith(e);
        }

        End();
    }

    private void OnHandled() => _ = EndHandledAsync();

    // This never waits, so it allocates nothing. Its task keeps an exception away from the thread of the handler.
    private async Task EndHandledAsync()
    {
        try
        {
            (ValueTask handled, _handling) = (_handling, default);
            await handled;
        }
        catch (Exception e)
        {
            FailWith(e);
        }

        End();
    }

    private void End()
    {
        if (_status.IsOK && !HasResponseStarted && _method is { Kind: RpcMethodKind.Unary or RpcMethodKind.ClientStream })
        {
            Fail(RpcStatusCode.Internal, "the handler gave no response");
        }

        _connection.HandlerEnded(_stream, Finish() && _method is { Kind: RpcMethodKind.Unary });
    }

    /// <summary>Ends a call whose handler is done.</summary>
    /// <returns>Whether nobody else may still know the object.</returns>
    private bool Finish()
    {
        if (_lifetime.TryFinish())
        {
            _response.End(_status);
        }

        bool isReusable = _lifetime.StopDeadline();
        for (int i = 0; i < _interceptorsStarted; i++)
        {
            try
            {
                _interceptors[i].OnCompleted(this);
            }
            catch (Exception e)
            {
                // The outcome has been sent, but the other interceptors and the stream must still release the call.
                _settings.Log.Error("gRPC interceptor failed", [("method", Path), ("error", e)]);
                _settings.ReportCrash(e);
            }
        }

        _request.Release();
        return isReusable;
    }

    /// <summary>Turns what a handler threw into the outcome.</summary>
    private void FailWith(Exception exception) => Fail(StatusOf(exception));

    /// <summary>Returns the status for an exception of a handler, and logs an unexpected one.</summary>
    private RpcStatus StatusOf(Exception exception)
    {
        switch (exception)
        {
            case RpcException known:
                return known.Status.IsOK ? new RpcStatus(RpcStatusCode.Unknown, known.Message) : known.Status;
            case OperationCanceledException when !IsOver:
                // "Canceled" would make etcd's Go client repeat a write that may have been applied.
                return new(RpcStatusCode.Unavailable, "the server canceled the call");
            case OperationCanceledException:
            case Exception when _lifetime.IsOver:
            case IOException or ObjectDisposedException when _stream.IsOver:
                return ClientGone;
            case InvalidProtocolBufferException malformed:
                return new(RpcStatusCode.Internal, $"grpc: failed to unmarshal the received message: {malformed.Message}");
            default:
                _settings.Log.Error("gRPC handler failed", [("method", Path), ("error", exception)]);
                _settings.ReportCrash(exception);
                return new(RpcStatusCode.Internal, $"internal error: {exception.Message}");
        }
    }

    /// <summary>Prepares the object for a call and checks what can be checked before the request is read.</summary>
    /// <returns>False when the call is answered already: the status says how.</returns>
    private bool Begin(RpcMethod? method, RpcServiceTable table)
    {
        _method = method;
        _status = RpcStatus.OK;
        _interceptors = method is null ? [] : _settings.Interceptors;
        _interceptorsStarted = 0;
        State = null;
        RefusalDelay = TimeSpan.Zero;
        AdmittedTimestamp = StartTimestamp = _settings.Clock.GetTimestamp();
        _request.Reset();
        _response.Reset();
        _lifetime.Reset();

        if (method is null && table.Unknown is null)
        {
            Fail(table.WhyUnknown(Path));
            return false;
        }

        return CheckMethod() && CheckEncoding() && StartDeadline() && Intercept();
    }

    private bool CheckMethod()
    {
        string method = _stream.Head.Method;
        if (method == "POST")
        {
            return true;
        }

        _response.SetHttpStatus(StatusCodes.Status405MethodNotAllowed);
        Fail(RpcStatusCode.Internal, $"Received a HEADERS frame with :method \"{method}\" which should be POST");
        return false;
    }

    private bool CheckEncoding()
    {
        string? encoding = _stream.Head.GrpcEncoding;
        if (encoding is null or "identity")
        {
            return true;
        }

        if (encoding == "gzip")
        {
            _request.IsCompressed = _response.IsCompressed = true;
            return true;
        }

        AddHeader("grpc-accept-encoding", "identity,gzip");
        Fail(RpcStatusCode.Unimplemented, $"grpc: Decompressor is not installed for grpc-encoding \"{encoding}\"");
        return false;
    }

    private bool StartDeadline()
    {
        string? header = _stream.Head.GrpcTimeout;
        if (header is null)
        {
            return true;
        }

        if (RpcTimeout.Parse(header, out TimeSpan timeout) is { } malformed)
        {
            _response.SetHttpStatus(StatusCodes.Status400BadRequest);
            Fail(RpcStatusCode.Internal, $"malformed grpc-timeout: {malformed}");
            return false;
        }

        if (timeout <= TimeSpan.Zero)
        {
            Fail(RpcStatusCode.DeadlineExceeded, "context deadline exceeded");
            return false;
        }

        _lifetime.StartDeadline(StartTimestamp, timeout);
        return true;
    }

    private bool Intercept()
    {
        foreach (RpcInterceptor interceptor in _interceptors)
        {
            _interceptorsStarted++;
            interceptor.OnStarted(this);
            if (!_status.IsOK)
            {
                return false;
            }
        }

        return true;
    }
}
