using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Decides when a member that was removed from its cluster stops. Thread-safe.
/// <para>
/// As in etcd, it normally stops after one second. If only one voter is left, it waits until that voter rejects its
/// connection. Until the voter knows that the removal is committed, it cannot be elected without this member's vote.
/// </para>
/// </summary>
internal sealed class SelfRemoval(
    RaftLoop raft, ClusterMembership membership, MemberState state, MemberTasks tasks, TimeProvider clock, ILog log)
{
    /// <summary>Time for the others to learn that the removal is committed.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the member must stop permanently.</summary>
    public Task Ended => _ended.Task;

    /// <summary>
    /// The only remaining voter, which may still need this member's vote. It is null if there are several.
    /// </summary>
    private ulong? LastVoter => membership.View.Voters().Where(id => id != membership.LocalId).Take(2).ToArray() is [var last] ? last : null;

    /// <summary>Called when this member's removal was applied, in this run or an earlier one.</summary>
    public void OnApplied()
    {
        if (LastVoter is { } last)
        {
            raft.Run(node => node.SetSuccessor(last));
            log.Info(
                "the local member was removed by a configuration change; it will stop once the last voter has applied "
                + "the change",
                [("last-voter-id", MemberIds.ToText(last))]);
            return;
        }

        log.Info("the local member was removed by a configuration change; it will stop shortly");
        tasks.Own(clock.CreateTimer(_ => End(), null, Delay, Timeout.InfiniteTimeSpan));
    }

    /// <summary>Called when another member reports that this member was removed.</summary>
    public void OnReported(ulong by)
    {
        if (LastVoter is not { } last || last == by)
        {
            if (!_ended.Task.IsCompleted && membership.View.Find(membership.LocalId) is { } self)
            {
                // This member's own data does not record the removal. The data is an outdated copy, or was turned into
                // a separate cluster. A member without client URLs has never served, so it has no writes to rescue.
                string remedy = self.ClientUrls.IsEmpty
                    ? "If you are bootstrapping or restoring a cluster, stop the members of the old one"
                    : "To keep using this member's data, stop the other member, or create a new cluster from the data: "
                        + "`etcdutl recover DATA-DIR --data-dir NEW`";
                log.Warn(
                    $"another member reports that this member was removed from the cluster. {remedy}",
                    [("local-member-id", MemberIds.ToText(membership.LocalId)), ("told-by", MemberIds.ToText(by))]);
            }

            End();
        }
    }

    private void End()
    {
        state.Remove();
        _ended.TrySetResult();
    }
}
