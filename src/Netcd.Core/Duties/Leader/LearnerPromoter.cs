using Netcd.Core.Api;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Leader;

/// <summary><c>--auto-promote-learners</c>: while this member leads, it gives learners their vote under the same checks as <c>member promote</c>.</summary>
internal static class LearnerPromoter
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public static void Start(MemberEnvironment environment, ClusterApi cluster) => environment.Tasks.Every(
        "learner promoter", Interval, environment.Clock,
        stopping => PromoteAllAsync(cluster, environment.Log).WaitOrCancelAsync(stopping));

    // A promotion waits for the Raft loop, which never responds after a stop, so the caller must not wait for it then.
    private static async Task PromoteAllAsync(ClusterApi cluster, ILog log)
    {
        foreach (Member learner in cluster.Membership.Members.Where(static m => m.IsLearner && m.IsStarted))
        {
            if (cluster.IsConnected(learner.Id) && cluster.Raft.IsLeader
                && (await cluster.PromoteHereAsync(learner.Id)).Succeeded)
            {
                log.Info(
                    "promoted a learner that has caught up",
                    [("member-id", MemberIds.ToText(learner.Id)), ("name", learner.Name)]);
            }
        }
    }
}
