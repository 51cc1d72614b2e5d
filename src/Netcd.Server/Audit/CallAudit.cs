using System.Collections.Concurrent;
using Netcd.Core.Api;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;

namespace Netcd.Server.Audit;

/// <summary>Tells the audit log of gRPC calls when they end, and of watches when they are asked for. Thread-safe.</summary>
internal sealed class CallAudit(AuditLog log, CallerAuthenticator callers) : RpcInterceptor
{
    private readonly ConcurrentDictionary<RpcCall, AuditEvent> _running = [];

    /// <summary>The user is looked up now: the request may be the one that ends its token.</summary>
    public override void OnMessageReceived(RpcCall call)
    {
        if (AuditDetails.KindOf(call.Method.Name) is not { } kind || call.Method.Service == "grpc.health.v1.Health")
        {
            return;
        }

        var line = new AuditEvent { Request = call.Method.Name, Kind = kind, User = callers.UserOf(call) };
        if (call.Method.Kind != RpcMethodKind.BidiStream)
        {
            _running[call] = line;
        }
        else if (log.MayKeep(line) && Describe(call, line).Keys.Count > 0)
        {
            line.Outcome = "Requested";
            log.Write(line);
        }
    }

    /// <inheritdoc/>
    public override void OnMessageSent(RpcCall call)
    {
        if (call.Method.Kind == RpcMethodKind.Unary && _running.TryGetValue(call, out AuditEvent? line) && log.MayKeep(line))
        {
            AuditDetails.AddResponse(line, call.SentMessage);
        }
    }

    /// <inheritdoc/>
    public override void OnCompleted(RpcCall call)
    {
        if (call.Method.Kind == RpcMethodKind.BidiStream && !call.Status.IsOK && IsDenial(call.Status))
        {
            log.Write(DenialOf(call, call.Status));
        }

        if (!_running.TryRemove(call, out AuditEvent? line))
        {
            return;
        }

        RpcStatus status = call.Status;
        (line.Outcome, line.Error, line.IsDenied) = (status.Code.ToString(), status.Message, !status.IsOK && IsDenial(status));
        if (log.MayKeep(line))
        {
            log.Write(Describe(call, line));
        }
    }

    /// <summary>Records a watch that was denied, which does not end its stream.</summary>
    public void OnWatchRefused(RpcCall call, WatchCreateRequest watch, EtcdError error)
    {
        var status = new RpcStatus((RpcStatusCode)error.Code(), error.Message());
        if (IsDenial(status))
        {
            AuditEvent line = DenialOf(call, status);
            line.Keys.Add(("watch", watch.Key, watch.RangeEnd, null));
            log.Write(line);
        }
    }

    private AuditEvent DenialOf(RpcCall call, RpcStatus status) => new()
    {
        Request = call.Method.Name,
        Kind = AuditEvent.Reads,
        User = callers.UserOf(call),
        Address = ClientAddress.Of(call),
        Outcome = status.Code.ToString(),
        Error = status.Message,
        IsDenied = true,
    };

    private static bool IsDenial(RpcStatus status) =>
        status.Code is RpcStatusCode.PermissionDenied or RpcStatusCode.Unauthenticated
        || status.Message == EtcdError.AuthFailed.Message() || status.Message == EtcdError.UserEmpty.Message() || status.Message.StartsWith("auth: ", StringComparison.Ordinal);

    private static AuditEvent Describe(RpcCall call, AuditEvent line)
    {
        using RequestBytes request = RequestBytes.Of(call.ReceivedMessage);
        line.Address = ClientAddress.Of(call);
        AuditDetails.AddRequest(line, request.Span);
        return line;
    }
}
