using Netcd.Core.Api;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;

namespace Netcd.Server.Refusals;

/// <summary>Decides whether a new call reaches its handler. Thread-safe.</summary>
internal sealed class CallAdmission(ClusterApi cluster, MemberFitness fitness, TimeProvider clock)
{
    private readonly CallErrors _errors = new(cluster.Release);
    private readonly CallRefusals _refusals = new(cluster, clock);

    /// <summary>Whether every call may pass.</summary>
    public bool IsOpen => cluster.HasLeader && fitness.Service.Refusal is null;

    /// <summary>Refuses a call that a fault of this member keeps it from serving. It does not wait.</summary>
    /// <returns>False if the call has failed.</returns>
    public bool CheckOwnFault(RpcCall call, ClientCalls kind)
    {
        if (fitness.Service is { Refusal: { } reason } service && !service.Serves(kind))
        {
            CallRefusals.Refuse(call, reason);
            return false;
        }

        return true;
    }

    /// <summary>Treats a call as etcd would, unless its client can find a missing leader elsewhere.</summary>
    /// <param name="call">A call whose handler has not run.</param>
    /// <param name="kind">What the call needs.</param>
    /// <param name="requestHash">Tells the call from others of its method, or is 0 if the request is unknown.</param>
    /// <returns>False if the call has failed.</returns>
    public async ValueTask<bool> AdmitAsync(RpcCall call, ClientCalls kind, int requestHash = 0)
    {
        bool isUnary = call.Method.Kind == RpcMethodKind.Unary;
        if (CallKinds.RequiresLeader(call))
        {
            // A netcd member gives up on its leader earlier than etcd does, which must not make this error earlier.
            await cluster.WaitForElectionAsync();
            if (!cluster.HasLeader && !cluster.IsBetweenLeaders)
            {
                if (!isUnary || !CallRefusals.IsOfGoClient(call) || !_refusals.TrySendElsewhere(call, requestHash))
                {
                    _errors.Fail(call, EtcdError.NoLeader);
                }

                return false;
            }
        }
        else if (NeedsLeader(kind) && CallRefusals.IsRepeated(call))
        {
            // A unary call waits for a running election here, because it may be refused only before it is proposed.
            bool isCutOff = isUnary ? !await cluster.Search.WaitAsync() : fitness.Conditions.IsCutOff;
            if (isCutOff && _refusals.TrySendElsewhere(call, requestHash))
            {
                return false;
            }

            if (isCutOff && isUnary && !await cluster.Search.WaitForLeaderAsync())
            {
                // etcd gives this error to a write that it could not propose, and the Go client repeats it.
                call.Fail(RpcStatusCode.DeadlineExceeded, "context deadline exceeded");
                return false;
            }
        }

        if (call.IsOver)
        {
            // The client may have written a newer value through another member since it left.
            _errors.Fail(call, EtcdError.RequestCanceled);
            return false;
        }

        return CheckOwnFault(call, kind);
    }

    private bool NeedsLeader(ClientCalls kind) =>
        (kind & ClientCalls.WithoutLeader) == 0 && !(kind == ClientCalls.Logins && fitness.Service.LogsInLocally);
}
