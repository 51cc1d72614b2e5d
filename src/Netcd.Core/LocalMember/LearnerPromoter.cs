using Netcd.Core.Api;
using Netcd.Core.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.LocalMember;

/// <summary><c>--auto-promote-learners</c>: while this member leads, it gives learners their vote under the same checks as <c>member promote</c>.</summary>
internal sealed class LearnerPromoter(ClusterApi cluster, TimeProvider clock, ILog log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await PromoteAllAsync(cancellation);
            }
            catch (Exception e) when (!cancellation.IsCancellationRequested)
            {
                BackgroundTasks.Report(e, log, "learner promoter");
            }
        }
    }

    private async Task PromoteAllAsync(CancellationToken cancellation)
    {
        while (true)
        {
            await Task.Delay(Interval, clock, cancellation);
            foreach (Member learner in cluster.Membership.Members.Where(member => member is { IsLearner: true, IsStarted: true } && cluster.IsConnected(member.Id)))
            {
                if (cluster.Raft.IsLeader && (await cluster.PromoteHereAsync(learner.Id)).Succeeded)
                {
                    log.Info("promoted a learner that has caught up", [("member-id", MemberIds.ToText(learner.Id)), ("name", learner.Name)]);
                }
            }
        }
    }
}
