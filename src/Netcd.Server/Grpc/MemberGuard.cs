using Netcd.Core.Api;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Connections;
using Netcd.Server.Calls;
using Netcd.Server.Refusals;

namespace Netcd.Server.Grpc;

/// <summary>
/// Refuses the calls that this member cannot serve at present, and ends those that are open. That is the case while it
/// is a learner, has a fault of its own, or has been without a leader for two election timeouts. A call whose metadata
/// <c>hasleader</c> asks for a leader is refused after one election timeout. Thread-safe.
/// </summary>
internal sealed class MemberGuard : RpcInterceptor, IDisposable
{
    // Without a leader, the checks are this much more frequent, because a lease renewal may be waiting to move.
    private const int FasterWithoutLeader = 4;

    private readonly ClusterApi _cluster;
    private readonly MemberFitness _fitness;
    private readonly CallErrors _errors;
    private readonly TimeSpan _interval;
    private readonly ITimer _timer;
    private readonly Lock _checking = new();
    private readonly OpenCalls<RpcCall> _open = new();
    private bool _isFaster;
    private bool _isDisposed;

    /// <summary>Starts the periodic checks.</summary>
    /// <param name="cluster">Knows the leader.</param>
    /// <param name="fitness">Says which calls this member serves.</param>
    /// <param name="electionTimeout">The time between two checks.</param>
    /// <param name="clock">The source of the timer.</param>
    public MemberGuard(ClusterApi cluster, MemberFitness fitness, TimeSpan electionTimeout, TimeProvider clock)
    {
        (_cluster, _fitness, _interval) = (cluster, fitness, electionTimeout);
        _errors = new CallErrors(cluster.Release);
        Admission = new CallAdmission(cluster, fitness, clock);
        _timer = TimerThread.ForPolling(clock).CreateTimer(
            static state => ((MemberGuard)state!).Check(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(_interval, _interval);
    }

    /// <summary>Raised at each check with the current decision. Two calls never overlap.</summary>
    internal event Action<ClientService>? Checked;

    internal CallAdmission Admission { get; }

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
        else if (!_cluster.HasLeader && !_cluster.IsBetweenLeaders && CallKinds.RequiresLeader(call))
        {
            Admission.ReportNoLeader(call);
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

    /// <summary>Extends an admission check, so that a call first waits for a running election or is refused.</summary>
    /// <param name="next">The check that follows.</param>
    /// <param name="awaitsLogin">Returns whether a call has the token of a login that is not applied yet.</param>
    internal Func<RpcCall, ValueTask> Before(Func<RpcCall, ValueTask> next, Func<RpcCall, bool> awaitsLogin) =>
        call => Admission.IsOpen ? next(call)
            : !_cluster.HasLeader && awaitsLogin(call) ? AdmitAsync(call, ClientCalls.Keys, next)
            : AdmitAsync(call, CallKinds.Of(call.Method), next);

    /// <summary>Applies the decision to the open calls. Call it when the status or a condition changes.</summary>
    internal void Check()
    {
        lock (_checking)
        {
            if (_isDisposed)
            {
                return;
            }

            if (_isFaster == _cluster.HasLeader)
            {
                _isFaster = !_isFaster;
                TimeSpan interval = _isFaster ? _interval / FasterWithoutLeader : _interval;
                _timer.Change(interval, interval);
            }

            ClientService service = _fitness.Service;
            Checked?.Invoke(service);
            if (service.Refusal is not null)
            {
                _open.ForEach(call => Admission.EndIfRefused(call, service));
            }
        }
    }

    /// <summary>A learner serves only serializable ranges, which their handler checks.</summary>
    private static bool IsServedByLearner(RpcMethod method) => method.Service == "netcd.Sharing"
        || method.Path is CallKinds.Range or "/etcdserverpb.Maintenance/Status" or "/etcdserverpb.Maintenance/Snapshot";

    private static bool MayWaitForever(RpcMethod method) => method.Kind != RpcMethodKind.Unary
        || method.Path is "/v3lockpb.Lock/Lock" or "/v3electionpb.Election/Campaign";

    private async ValueTask AdmitAsync(RpcCall call, ClientCalls kind, Func<RpcCall, ValueTask> next)
    {
        if (await Admission.AdmitAsync(call, kind))
        {
            await next(call);
        }
    }
}
