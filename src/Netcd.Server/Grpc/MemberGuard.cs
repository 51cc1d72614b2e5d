using Netcd.Core.Api;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Connections;
using Netcd.Server.Calls;
using Netcd.Server.Refusals;

namespace Netcd.Server.Grpc;

/// <summary>
/// Refuses the calls that this member cannot serve at present, and ends those that are open. That is the case while it
/// is a learner or has a fault of its own. Without a leader, it ends only the calls whose metadata <c>hasleader</c>
/// asks for one, as etcd does. Thread-safe.
/// </summary>
internal sealed class MemberGuard : RpcInterceptor, IDisposable
{
    // etcd ends such calls three to five election timeouts after its last contact with a leader. A watch must not end
    // earlier than that, and a lease stream not later, because its leases expire unless it moves to another member.
    private const int TimeoutsOfLeaseStream = 3;
    private const int TimeoutsOfOtherCalls = 4;

    private readonly ClusterApi _cluster;
    private readonly MemberFitness _fitness;
    private readonly CallErrors _errors;
    private readonly TimeSpan _electionTimeout;
    private readonly ITimer _timer;
    private readonly Lock _checking = new();
    private readonly OpenCalls<RpcCall> _open = new();
    private bool _isDisposed;

    /// <summary>Starts the periodic checks.</summary>
    /// <param name="cluster">Knows the leader.</param>
    /// <param name="fitness">Says which calls this member serves.</param>
    /// <param name="electionTimeout">The time between two checks.</param>
    /// <param name="clock">The source of the timer.</param>
    public MemberGuard(ClusterApi cluster, MemberFitness fitness, TimeSpan electionTimeout, TimeProvider clock)
    {
        (_cluster, _fitness, _electionTimeout) = (cluster, fitness, electionTimeout);
        _errors = new CallErrors(cluster.Release);
        Admission = new CallAdmission(cluster, fitness, clock);
        _timer = TimerThread.ForPolling(clock).CreateTimer(
            static state => ((MemberGuard)state!).Check(), this, electionTimeout, electionTimeout);
    }

    /// <summary>Raised at each check with the current decision. Two calls never overlap.</summary>
    internal event Action<ClientService>? Checked;

    internal CallAdmission Admission { get; }

    /// <summary>Whether a gRPC client has a watch or a similar call open over TCP.</summary>
    internal bool HasLastingClients => _open.Any(static call =>
        call.RemoteAddress is not null && CallKinds.IsEndless(call.Method.Name) && !ClientAddress.IsConsole(call));

    /// <inheritdoc/>
    public override void OnStarted(RpcCall call)
    {
        if (!Admission.IsOpen && !Admission.CheckOwnFault(call, CallKinds.Of(call.Method)))
        {
            return;
        }

        if (_fitness.Conditions.IsLearner && !IsServedByLearner(call.Method))
        {
            _errors.Fail(call, EtcdError.NotSupportedForLearner);
        }
        else if (MayWaitForever(call.Method))
        {
            _open.Add(call);
        }
    }

    /// <inheritdoc/>
    public override void OnCompleted(RpcCall call)
    {
        if (MayWaitForever(call.Method))
        {
            _open.Remove(call);
        }
    }

    /// <summary>Stops the checks.</summary>
    public void Dispose()
    {
        lock (_checking)
        {
            _isDisposed = true;
            _timer.Dispose();
        }
    }

    /// <summary>Puts <see cref="CallAdmission"/> before another admission check.</summary>
    /// <param name="next">The check that follows.</param>
    /// <param name="awaitsLogin">Returns whether a call has the token of a login that is not applied yet.</param>
    internal Func<RpcCall, ValueTask> Before(Func<RpcCall, ValueTask> next, Func<RpcCall, bool> awaitsLogin) =>
        call => Admission.IsOpen ? next(call)
            : !_cluster.HasLeader && awaitsLogin(call) ? AdmitAsync(call, ClientCalls.Keys, next)
            : RequestScreen.Covers(call.Method) ? next(call)
            : AdmitAsync(call, CallKinds.Of(call.Method), next);

    /// <summary>Applies the current decision. Call it when the status or a condition changes.</summary>
    /// <param name="endsCalls">False leaves the open calls to the next periodic check.</param>
    internal void Check(bool endsCalls = true)
    {
        lock (_checking)
        {
            if (_isDisposed)
            {
                return;
            }

            ClientService service = _fitness.Service;
            Checked?.Invoke(service);
            if (endsCalls && !Admission.IsOpen)
            {
                _open.ForEach(call => EndIfRefused(call, service));
            }
        }
    }

    /// <summary>A learner serves only serializable ranges, which their handler checks.</summary>
    private static bool IsServedByLearner(RpcMethod method) => method.Service == "netcd.Sharing"
        || method.Path is CallKinds.Range or "/etcdserverpb.Maintenance/Status" or "/etcdserverpb.Maintenance/Snapshot";

    private static bool MayWaitForever(RpcMethod method) => method.Kind != RpcMethodKind.Unary
        || method.Path is "/v3lockpb.Lock/Lock" or "/v3electionpb.Election/Campaign";

    private void EndIfRefused(RpcCall call, ClientService service)
    {
        int timeouts = call.Method.Path == CallKinds.KeepAlive ? TimeoutsOfLeaseStream : TimeoutsOfOtherCalls;
        if (service.Refusal is { } reason && !service.Serves(CallKinds.Of(call.Method)))
        {
            // A lock or a campaign has written its key, so its error must not say that nothing happened.
            bool isStream = call.Method.Kind != RpcMethodKind.Unary;
            call.Abort(RpcStatusCode.Unavailable, isStream ? reason : EtcdError.Stopped.Message());
        }
        else if (_fitness.Conditions.WithoutLeader >= timeouts * _electionTimeout && CallKinds.RequiresLeader(call))
        {
            _errors.Abort(call, EtcdError.NoLeader);
        }
    }

    private async ValueTask AdmitAsync(RpcCall call, ClientCalls kind, Func<RpcCall, ValueTask> next)
    {
        if (await Admission.AdmitAsync(call, kind))
        {
            await next(call);
        }
    }
}
