using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;

namespace Netcd.Server.Refusals;

/// <summary>Refuses calls whose handlers have not run, so that their clients try another member. Thread-safe.</summary>
/// <remarks>
/// Most clients move on after <c>Unavailable</c>. etcd's Go client keeps every connected member in its rotation, and
/// repeats a write only after "there is no connection available", up to 100 times.
/// </remarks>
internal sealed class CallRefusals(TimeProvider clock)
{
    /// <summary>This pause before each refusal makes the Go client's attempts last about seven seconds.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    // A session's stream sends nothing until a renewal is due, and should have moved to another member by then.
    private static readonly TimeSpan FirstRenewalWait = TimeSpan.FromMilliseconds(250);

    private readonly ReturningCalls _stuck = new(TimeSpan.FromSeconds(1), clock);
    private readonly ReturningCalls _insisting = new(TimeSpan.FromMilliseconds(200), clock);
    private readonly ReturningCalls _insistingOnLeader = new(TimeSpan.FromMilliseconds(200), clock);

    /// <summary>Returns whether a call comes from a client that repeats a refused call at its next endpoint.</summary>
    public static bool IsOfGoClient(RpcCall call) =>
        call.GetMetadata("user-agent")?.Contains("grpc-go/", StringComparison.Ordinal) == true;

    /// <summary>Refuses a call.</summary>
    /// <param name="call">A call whose handler has not run.</param>
    /// <param name="reason">The message, unless the client needs another one to repeat the call.</param>
    public void Refuse(RpcCall call, string reason)
    {
        // Behind a load balancer or a Kubernetes service, only a new connection can lead to another member.
        if (call.RemoteAddress is not null && Add(_stuck, call))
        {
            call.AskToReconnect();
        }

        Fail(call, reason);
    }

    /// <summary>Refuses a call, unless its client has shown that it has no other member to go to.</summary>
    /// <returns>False if the caller must treat the call as etcd would.</returns>
    public bool TryRefuse(RpcCall call, string reason)
    {
        if (Add(CallKinds.RequiresLeader(call) ? _insistingOnLeader : _insisting, call))
        {
            return false;
        }

        Fail(call, reason);
        return true;
    }

    private static void Fail(RpcCall call, string reason)
    {
        // The Go client repeats ranges and streams after any message, and reports the last one.
        bool needsUnsent = call.Method is { Kind: RpcMethodKind.Unary, Path: not CallKinds.Range }
            && IsOfGoClient(call);
        call.Fail(RpcStatusCode.Unavailable, needsUnsent ? MemberRefusals.Unsent : reason);

        // If the error arrives before KeepAliveOnce has sent its request, it sees only "EOF" and gives up.
        if (call.Method.Path == CallKinds.KeepAlive && IsOfGoClient(call))
        {
            call.RefusalDelay = FirstRenewalWait;
        }
    }

    private static bool Add(ReturningCalls calls, RpcCall call) => calls.Add(
        ClientAddress.Of(call), call.Method.Path, call.HasDeadline && IsOfGoClient(call) ? call.TimeRemaining : null);
}
