using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Transfers leadership, either at a client's request or before this member stops.</summary>
internal sealed class LeaderTransfer(RaftLoop raft, ClusterMembership membership, PeerConnections connections, TimeProvider clock, RaftLoopOptions options, ILog log)
{
    // Raft holds writes back during each attempt, so a target that never campaigns must not get many.
    private const int MaxAttempts = 3;

    private LogField LocalId => ("local-member-id", MemberIds.ToText(membership.LocalId));

    /// <summary>Transfers leadership to a voter and waits until that voter is the leader.</summary>
    /// <param name="target">The next leader.</param>
    /// <param name="cancellation">Cancels the wait, but not the transfer.</param>
    /// <returns>
    /// <see cref="EtcdError.NotLeader"/> if this member is not the leader, <see cref="EtcdError.BadLeaderTransferee"/>
    /// if the target is not a voter, and otherwise <see cref="EtcdError.None"/>.
    /// </returns>
    /// <exception cref="OperationCanceledException">The wait was canceled.</exception>
    public async Task<EtcdError> MoveAsync(ulong target, CancellationToken cancellation)
    {
        if (!raft.View.IsLeader)
        {
            return EtcdError.NotLeader;
        }

        if (membership.View.Find(target) is not { IsLearner: false })
        {
            return EtcdError.BadLeaderTransferee;
        }

        long started = clock.GetTimestamp();
        log.Info("leadership transfer starting", [LocalId, ("current-leader-member-id", MemberIds.ToText(membership.LocalId)), ("transferee-member-id", MemberIds.ToText(target))]);
        var leads = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        raft.ViewChanged += OnViewChanged;
        try
        {
            raft.Run(node => node.TransferLeader(target));
            // If the target is already the leader, no change will be reported, so check once now.
            OnViewChanged(raft.View);
            Task moved = leads.Task.WaitOrCancelAsync(cancellation);
            await RepeatIfIgnoredAsync(target, moved);
            await moved;
        }
        finally
        {
            raft.ViewChanged -= OnViewChanged;
        }

        log.Info("leadership transfer finished", [LocalId, ("old-leader-member-id", MemberIds.ToText(membership.LocalId)), ("new-leader-member-id", MemberIds.ToText(target)), ("took", clock.GetElapsedTime(started))]);
        return EtcdError.None;

        void OnViewChanged(RaftView view)
        {
            if (view.Leader == target)
            {
                leads.TrySetResult();
            }
        }
    }

    /// <summary>
    /// Before a graceful stop, transfers leadership to the most up-to-date connected voter. It does nothing if this
    /// member is not the leader.
    /// </summary>
    public async Task LeaveAsync()
    {
        if (!raft.View.IsLeader)
        {
            log.Info("skipped leadership transfer; local server is not leader", [LocalId, ("current-leader-member-id", MemberIds.ToText(raft.View.Leader))]);
            return;
        }

        if (membership.View.Voters().Length <= 1)
        {
            log.Info("skipped leadership transfer for single voting member cluster", [LocalId, ("current-leader-member-id", MemberIds.ToText(raft.View.Leader))]);
            return;
        }

        using var limit = new CancellationTokenSource(options.RequestTimeLimit, clock);
        while (!limit.IsCancellationRequested)
        {
            if (await ChooseSuccessorAsync() is not { } target)
            {
                log.Warn("leadership transfer failed", [LocalId, ("error", EtcdError.Unhealthy.Message())]);
                return;
            }

            if (await HasLedToAsync(target, limit.Token))
            {
                return;
            }
        }

        log.Warn("leadership transfer failed", [LocalId, ("error", "etcdserver: request timed out, leader transfer took too long")]);
    }

    /// <summary>
    /// A member ignores the request to campaign until it has applied all membership changes, such as its own promotion.
    /// Raft asks only once, and ends the transfer after an election timeout.
    /// </summary>
    private async Task RepeatIfIgnoredAsync(ulong target, Task moved)
    {
        ulong term = raft.View.Term;
        for (int attempt = 1; attempt < MaxAttempts; attempt++)
        {
            if (await moved.WaitAtMostAsync(options.ElectionTimeout + (2 * options.TickInterval), clock)
                || !connections.IsConnected(target))
            {
                return;
            }

            raft.Run(node =>
            {
                // A follower would forward the request, and so undo an election that has happened meanwhile.
                if (node.BasicStatus.HardState.Term == term)
                {
                    node.TransferLeader(target);
                }
            });
        }
    }

    /// <summary>A voter with a hung disk is still connected, but it falls behind and could not take over.</summary>
    private async Task<ulong?> ChooseSuccessorAsync()
    {
        ulong? oldest = connections.LongestConnectedVoter();
        var chosen = new TaskCompletionSource<ulong?>(TaskCreationOptions.RunContinuationsAsynchronously);
        raft.Run(node => chosen.SetResult(node.Status().Progress
            .Where(peer => !peer.IsLearner && connections.IsConnected(peer.Id))
            .OrderByDescending(peer => (peer.Match, peer.Id == oldest))
            .Select(static peer => (ulong?)peer.Id)
            .FirstOrDefault()));
        return (await chosen.Task.WaitAtMostAsync(options.TickInterval, clock) ? await chosen.Task : null) ?? oldest;
    }

    /// <summary>
    /// Transfers leadership, and returns false if the target disconnects so that another one can be tried. The target
    /// may be stopping too, as when a whole cluster shuts down.
    /// </summary>
    private async Task<bool> HasLedToAsync(ulong target, CancellationToken cancellation)
    {
        using var isGone = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task move = MoveAsync(target, isGone.Token);
        try
        {
            while (!await move.WaitAtMostAsync(options.TickInterval, clock))
            {
                if (!connections.IsConnected(target) || raft.View is { IsLeader: false, Leader: not RaftId.None })
                {
                    isGone.Cancel();
                }
            }

            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
