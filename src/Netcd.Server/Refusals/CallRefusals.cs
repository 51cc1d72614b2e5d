using Netcd.Core.Api;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Server.Calls;

namespace Netcd.Server.Refusals;

/// <summary>Refuses calls whose handlers have not run, so that their clients try another member. Thread-safe.</summary>
/// <remarks>
/// etcd's Go client keeps every connected member in its rotation. It repeats a write only after "there is no connection
/// available", and makes at most 100 attempts. netcd's client repeats a refused call until its timeout.
/// </remarks>
internal sealed class CallRefusals(ClusterApi cluster, TimeProvider clock)
{
    // If all members refuse a Go call, it uses about this many of its attempts before one of them lets it wait.
    private const int ReturnsAtAllMembers = 40;

    // The Go client pauses longer between the attempts of a watch, which could get past events meanwhile.
    private const int ReturnsOfWatch = 3;

    // If the error arrives before KeepAliveOnce has sent its request, it sees only "EOF" and gives up.
    private static readonly TimeSpan FirstRenewalWait = TimeSpan.FromMilliseconds(250);

    private readonly ReturningCalls _returning = new(clock);

    /// <summary>Returns whether a call has passed through the code that makes etcd's Go client repeat it.</summary>
    public static bool IsOfGoClient(RpcCall call) => call.GetMetadata("client-api-version") is not null
        && call.GetMetadata("user-agent")?.Contains("grpc-go/", StringComparison.Ordinal) == true;

    /// <summary>Returns whether a call's client is known to repeat it after a refusal.</summary>
    public static bool IsRepeated(RpcCall call) => call.Method.Kind == RpcMethodKind.Unary
        ? IsOfGoClient(call) || IsOfNetcdClient(call)
        : IsOfGoClient(call) && call.Method.Path is CallKinds.Watch or CallKinds.KeepAlive;

    /// <summary>Refuses a call.</summary>
    /// <param name="call">A call whose handler has not run.</param>
    /// <param name="reason">The message, unless the client needs another one to repeat the call.</param>
    public static void Refuse(RpcCall call, string reason)
    {
        bool isOfGo = IsOfGoClient(call);
        call.Fail(RpcStatusCode.Unavailable, isOfGo ? MemberRefusals.Unsent : reason);
        if (isOfGo && call.Method.Path == CallKinds.KeepAlive)
        {
            call.RefusalDelay = FirstRenewalWait;
        }
    }

    /// <summary>Refuses a call for lack of a leader, unless that would use up its attempts.</summary>
    /// <returns>False if the caller must treat the call as etcd would.</returns>
    public bool TrySendElsewhere(RpcCall call, int requestHash)
    {
        TimeSpan? timeLeft = call.HasDeadline ? call.TimeRemaining : null;
        int members = Math.Max(1, cluster.Membership.Members.Length);
        int returns = call.Method.Path == CallKinds.Watch ? ReturnsOfWatch : Math.Max(1, ReturnsAtAllMembers / members);
        if (IsOfGoClient(call) && _returning.Add(call.Peer, call.Method.Path, requestHash, timeLeft) >= returns)
        {
            return false;
        }

        Refuse(call, MemberRefusals.NoLeader);
        return true;
    }

    /// <summary>The JSON gateway uses the same library, but on behalf of unknown clients.</summary>
    public static bool IsOfNetcdClient(RpcCall call) => call.GetMetadata(ClientAddress.Metadata) is null
        && call.GetMetadata("user-agent") == RpcChannelOptions.DefaultUserAgent;
}
