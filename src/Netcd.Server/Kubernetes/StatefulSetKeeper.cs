using Netcd.Core.Host;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Kubernetes;

/// <summary>
/// Implements <c>--statefulset</c>. While this member leads, it removes the members beyond the StatefulSet's replicas
/// and replaces outdated pods, one at a time. It also records that the cluster has formed. If the API server does not
/// respond, it changes nothing.
/// </summary>
internal sealed class StatefulSetKeeper(string name, EtcdMember member, ILog log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TransferTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RecordInterval = TimeSpan.FromMinutes(1);

    // The chart's termination grace period is longer than this.
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(90);

    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;
    private string? _lastError;
    private long? _recordedAt;
    private bool _cannotRecord;

    /// <summary>Starts the background work.</summary>
    public void Start() => _running = Task.Run(RunAsync).Observe(log, "StatefulSet keeper");

    /// <summary>
    /// Stops. If this pod is being scaled away, it first waits for its removal, because Kubernetes deletes all surplus
    /// pods together and the remaining ones may be no quorum without their votes.
    /// </summary>
    public async Task StopAsync()
    {
        _stopping.TrySetResult();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RunAsync()
    {
        using var api = new KubernetesApi();
        do
        {
            if (member.Raft.View.IsLeader)
            {
                await RecordFormationAsync(api);
                await StepAsync(api);
            }
        }
        while (await Task.WhenAny(_stopping.Task, Task.Delay(Interval)) != _stopping.Task);

        long began = TimeProvider.System.GetTimestamp();
        StatefulSetState? set = null;
        while (!member.Removed.IsCompleted && !member.Faulted.IsCompleted)
        {
            set = await StepAsync(api) ?? set;
            PodMember[] members = Members();
            bool awaitsRemoval = members.FirstOrDefault(pod => pod.Id == member.MemberId) is { } self
                ? StatefulSetRules.AwaitsRemoval(self.Ordinal, set, api.IsUnavailable, members.Length)
                : member.Membership.View.Find(member.MemberId) is null;
            if (!awaitsRemoval)
            {
                return;
            }

            if (TimeProvider.System.GetElapsedTime(began) > RemovalTimeout)
            {
                log.Warn(
                    "this pod may be scaled away, but its member could not be removed safely; if the cluster has "
                    + "lost its quorum, restore the previous number of replicas");
                return;
            }

            await Task.WhenAny(member.Removed, Task.Delay(Interval / 4));
        }
    }

    /// <summary>
    /// Forbids a bootstrap through the ConfigMap from which the pods take their variables, because that outlives their
    /// volumes. It is repeated in case the ConfigMap has been replaced.
    /// </summary>
    private async Task RecordFormationAsync(KubernetesApi api)
    {
        if (_recordedAt is { } last && TimeProvider.System.GetElapsedTime(last) < RecordInterval)
        {
            return;
        }

        try
        {
            await api.SetEntryAsync(name + "-formed", "ETCD_INITIAL_CLUSTER_STATE", "existing", default);
            _cannotRecord = false;
        }
        catch (IOException e)
        {
            if (!_cannotRecord)
            {
                log.Warn(
                    "cannot record that the cluster has formed, so pods that lose their volumes may start an empty "
                    + "one; let the service account patch the ConfigMap",
                    [("configmap", name + "-formed"), ("error", e.Message)]);
            }

            _cannotRecord = true;
        }

        _recordedAt = api.IsUnavailable ? null : TimeProvider.System.GetTimestamp();
    }

    /// <summary>Reads the StatefulSet and, on the leader, makes at most one change.</summary>
    private async Task<StatefulSetState?> StepAsync(KubernetesApi api)
    {
        StatefulSetState? set = null;
        try
        {
            set = await api.GetStatefulSetAsync(name, default)
                ?? throw new IOException("it does not exist in the namespace of this pod");
            if (member.Raft.View.IsLeader)
            {
                await ChangeAsync(api, set);
            }

            _lastError = null;
        }
        catch (IOException e)
        {
            if (e.Message != _lastError)
            {
                log.Warn(
                    "cannot follow the StatefulSet, so scaling down and template changes have to wait",
                    [("statefulset", name), ("error", e.Message)]);
            }

            _lastError = e.Message;
        }

        return set;
    }

    private async Task ChangeAsync(KubernetesApi api, StatefulSetState set)
    {
        if (StatefulSetRules.NextRemoval(set, Members()) is { } surplus)
        {
            await RemoveAsync(surplus, set);
        }
        else if (set.PendingRevision is not null && !_stopping.Task.IsCompleted)
        {
            var pods = new List<PodState?>();
            for (int ordinal = set.FirstOrdinal; set.Includes(ordinal); ordinal++)
            {
                pods.Add(await api.GetPodAsync($"{name}-{ordinal}", default));
            }

            if (StatefulSetRules.NextReplacement(set, pods, Members(), member.MemberId) is { } pod
                && member.Raft.View.IsLeader)
            {
                await api.EvictAsync(pod, default);
                log.Info("evicted a pod that has an outdated template", [("pod", pod.Name)]);
            }
        }
    }

    private async Task RemoveAsync(PodMember surplus, StatefulSetState set)
    {
        if (surplus.Id == member.MemberId)
        {
            // A leader that removes itself leaves the cluster without one for an election timeout.
            using var limit = new CancellationTokenSource(TransferTimeout);
            try
            {
                if (Members().FirstOrDefault(pod => pod.IsHealthy && set.Includes(pod.Ordinal)) is { } successor)
                {
                    await member.Transfer.MoveAsync(successor.Id, limit.Token);
                }
            }
            catch (OperationCanceledException e)
            {
                throw new IOException("the leadership transfer to a remaining member timed out", e);
            }

            return;
        }

        (EtcdError error, _) = await member.Members.ProposeRemovalAsync(surplus.Id);
        if (error != EtcdError.None)
        {
            throw new IOException($"cannot remove the member of {name}-{surplus.Ordinal}: {error.Message()}");
        }

        log.Info(
            "removed a member whose pod was scaled away",
            [("pod", $"{name}-{surplus.Ordinal}"), ("member-id", MemberIds.ToText(surplus.Id))]);
    }

    private PodMember[] Members()
    {
        MembershipView view = member.Membership.View;
        DateTimeOffset since = TimeProvider.System.GetUtcNow() - PeerConnections.HealthyAfter;
        return view.Find(member.MemberId) is not { } self ? [] :
        [
            .. from other in view.Members
               let ordinal = PodMember.OrdinalOf(other, name, self)
               where ordinal is not null
               select new PodMember(
                   other.Id,
                   ordinal.Value,
                   other.Id == self.Id || member.Connections.IsConnected(other.Id),
                   !other.IsLearner && member.Connections.IsConnectedSince(since, other.Id)),
        ];
    }
}
