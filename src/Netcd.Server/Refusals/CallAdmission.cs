using Netcd.Core.Api;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;

namespace Netcd.Server.Refusals;

/// <summary>Lets a call pass, holds it during an election, or refuses it. Thread-safe.</summary>
/// <remarks>
/// A call waits here instead of in Raft's queue, because only a call that was not proposed may be sent elsewhere.
/// </remarks>
internal sealed class CallAdmission(ClusterApi cluster, MemberFitness fitness, TimeProvider clock)
{
    // A watch that was admitted without a leader gets this long for past events, and must then try elsewhere again.
    private static readonly TimeSpan WatchTurn = TimeSpan.FromMilliseconds(500);

    private readonly CallErrors _errors = new(cluster.Release);

    public CallRefusals Refusals { get; } = new(clock);

    /// <summary>Whether every call may pass.</summary>
    public bool IsOpen => cluster.HasLeader && fitness.Service.Refusal is null;

    /// <summary>Refuses a call that a fault of this member keeps it from serving. It does not wait.</summary>
    /// <returns>False if the call has failed.</returns>
    public bool CheckOwnFault(RpcCall call, ClientCalls kind)
    {
        if (fitness.Service is { Refusal: { } reason, IsOnlyCutOff: false } service && !service.Serves(kind))
        {
            Refusals.Refuse(call, reason);
            return false;
        }

        return true;
    }

    /// <summary>Waits for a running election if the call needs a leader, and refuses it if none is elected.</summary>
    /// <returns>False if the call has failed.</returns>
    public async ValueTask<bool> AdmitAsync(RpcCall call, ClientCalls kind)
    {
        if (CallKinds.RequiresLeader(call))
        {
            await cluster.WaitForElectionAsync();
            if (!cluster.HasLeader && !cluster.IsBetweenLeaders)
            {
                ReportNoLeader(call);
                return false;
            }
        }

        ClientService service = fitness.Service;
        if (kind == ClientCalls.Logins && service.LogsInLocally)
        {
            // The other members may not know such a token, so a client that also uses them must log in there.
            return !CallRefusals.IsOfGoClient(call) || !Refusals.TryRefuse(call, service.Refusal!);
        }

        bool needsLeader = (kind & ClientCalls.WithoutLeader) == 0;
        if (needsLeader && !await cluster.Search.WaitAsync() && !await LastChanceAsync(call))
        {
            return RefuseWithoutLeader(call, kind);
        }

        if (call.IsOver)
        {
            // The client may have written a newer value through another member since it left.
            _errors.Fail(call, EtcdError.RequestCanceled);
            return false;
        }

        return CheckOwnFault(call, kind);
    }

    /// <summary>
    /// Fails a call that asks for a leader. The Go client gives up on etcd's error, so it is first sent elsewhere,
    /// except for a lease stream, which it takes elsewhere after any error.
    /// </summary>
    public void ReportNoLeader(RpcCall call)
    {
        bool movesOn = call.Method.Path == CallKinds.KeepAlive;
        if (movesOn || !CallRefusals.IsOfGoClient(call) || !Refusals.TryRefuse(call, MemberRefusals.NoLeader))
        {
            _errors.Fail(call, EtcdError.NoLeader);
        }
    }

    /// <summary>Ends an open call that this member can no longer serve, so that it is resumed elsewhere.</summary>
    public void EndIfRefused(RpcCall call, ClientService service)
    {
        bool isStream = call.Method.Kind != RpcMethodKind.Unary;
        bool isServed = service.Serves(CallKinds.Of(call.Method));
        if (!service.IsOnlyCutOff)
        {
            if (!isServed)
            {
                // A lock or a campaign has written its key, so its error must not say that nothing happened.
                call.Abort(RpcStatusCode.Unavailable, isStream ? service.Refusal! : EtcdError.Stopped.Message());
            }
        }
        else if (clock.GetElapsedTime(call.StartTimestamp) >= WatchTurn)
        {
            if (isStream && !isServed && (!CallKinds.RequiresLeader(call) || CallRefusals.IsOfGoClient(call)))
            {
                call.Abort(RpcStatusCode.Unavailable, MemberRefusals.NoLeader);
            }
            else if (CallKinds.RequiresLeader(call))
            {
                _errors.Abort(call, EtcdError.NoLeader);
            }
        }
    }

    /// <summary>If it is the quorum that is lost, the Go client must not use up its attempts immediately.</summary>
    private async ValueTask<bool> LastChanceAsync(RpcCall call)
    {
        if (call.Method.Kind == RpcMethodKind.Unary && CallRefusals.IsOfGoClient(call))
        {
            await Task.Delay(CallRefusals.Pause, clock);
        }

        return cluster.HasLeader;
    }

    /// <returns>True for a watch that has nowhere else to go. It gets the past events, as in etcd.</returns>
    private bool RefuseWithoutLeader(RpcCall call, ClientCalls kind)
    {
        string reason = fitness.Service.Refusal ?? MemberRefusals.NoLeader;
        if (call.Method.Path == CallKinds.Watch)
        {
            return !Refusals.TryRefuse(call, reason) && CheckOwnFault(call, kind);
        }

        Refusals.Refuse(call, reason);
        return false;
    }
}
