using System.ComponentModel;
using Netcd.Core.Api;
using Netcd.Core.Lifecycle;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Connections;

namespace Netcd.Server.Grpc;

/// <summary>
/// Refuses calls that this member cannot serve at present: most of them while it is a learner, and those whose metadata
/// <c>hasleader</c> asks for a leader while there is none. Such streams, locks and campaigns end when there has been
/// no leader for three election timeouts.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MemberGuard : RpcInterceptor, IDisposable
{
    private const int MaxLookupsWithoutLeader = 3;
    private const string Range = "/etcdserverpb.KV/Range";

    private readonly ClusterApi _cluster;
    private readonly CallErrors _errors;
    private readonly ITimer _timer;
    private readonly Lock _gate = new();
    private readonly HashSet<RpcCall> _streams = [];
    private int _lookupsWithoutLeader;

    /// <summary>Begins to look for the leader.</summary>
    /// <param name="cluster">Knows the leader.</param>
    /// <param name="electionTimeout">Time between two looks.</param>
    /// <param name="clock">Source of the timer.</param>
    public MemberGuard(ClusterApi cluster, TimeSpan electionTimeout, TimeProvider clock)
    {
        _cluster = cluster;
        _errors = new CallErrors(cluster.Release);
        _timer = TimerThread.ForPolling(clock)
            .CreateTimer(static state => ((MemberGuard)state!).Look(), this, electionTimeout, electionTimeout);
    }

    /// <inheritdoc/>
    public override void OnStarted(RpcCall call)
    {
        if (_cluster.Rules is var rules && Refuses(rules.Keys, call.Method))
        {
            call.Fail(RpcStatusCode.Unavailable, rules.Refusal ?? EtcdError.Stopped.Message());
            return;
        }

        if (_cluster.IsLearner && !IsServedByLearner(call.Method))
        {
            _errors.Fail(call, EtcdError.NotSupportedForLearner);
            return;
        }

        if (call.GetMetadata("hasleader") != "true")
        {
            return;
        }

        if (!_cluster.IsBetweenLeaders && !_cluster.HasLeader)
        {
            _errors.Fail(call, EtcdError.NoLeader);
        }
        else if (MayWaitForever(call.Method))
        {
            lock (_gate)
            {
                _streams.Add(call);
            }
        }
    }

    /// <inheritdoc/>
    public override void OnCompleted(RpcCall call)
    {
        if (MayWaitForever(call.Method))
        {
            lock (_gate)
            {
                _streams.Remove(call);
            }
        }
    }

    /// <summary>Extends an admission check so that calls that ask for a leader wait for a running election.</summary>
    internal Func<RpcCall, ValueTask> HoldDuringElections(Func<RpcCall, ValueTask> next) => call =>
        _cluster.HasLeader || call.GetMetadata("hasleader") != "true" ? next(call) : HoldAsync(call, next);

    /// <summary>Looks no more.</summary>
    public void Dispose() => _timer.Dispose();

    /// <summary>Of the ranges only the serializable ones are; who serves them looks at that.</summary>
    private static bool IsServedByLearner(RpcMethod method) => method.Path is Range or "/etcdserverpb.Maintenance/Status" or "/etcdserverpb.Maintenance/Snapshot"
        || method.Service == "netcd.Sharing";

    private static bool MayWaitForever(RpcMethod method) => method.Kind != RpcMethodKind.Unary
        || method.Path is "/v3lockpb.Lock/Lock" or "/v3electionpb.Election/Campaign";

    /// <summary>A member that serves no keys still lets an operator log in, look at it and save a snapshot.</summary>
    private static bool Refuses(KeyService keys, RpcMethod method) =>
        keys is KeyService.None or KeyService.SerializableReads && (method.Path == Range
            ? keys == KeyService.None
            : !IsServedByLearner(method)
                && method.Path is not ("/etcdserverpb.Auth/Authenticate" or "/etcdserverpb.Cluster/MemberList"));

    private async ValueTask HoldAsync(RpcCall call, Func<RpcCall, ValueTask> next)
    {
        await _cluster.WaitForElectionAsync();
        if (_cluster.IsBetweenLeaders || _cluster.HasLeader)
        {
            await next(call);
        }
        else
        {
            _errors.Fail(call, EtcdError.NoLeader);
        }
    }

    private void Look()
    {
        _lookupsWithoutLeader = _cluster.HasLeader ? 0 : _lookupsWithoutLeader + 1;
        if (_lookupsWithoutLeader < MaxLookupsWithoutLeader)
        {
            return;
        }

        RpcCall[] ended;
        lock (_gate)
        {
            ended = [.. _streams];
            _streams.Clear();
        }

        foreach (RpcCall call in ended)
        {
            _errors.Abort(call, EtcdError.NoLeader);
        }
    }
}
