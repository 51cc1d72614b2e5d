using System.Collections.Immutable;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <content>Implements <c>--auto-join</c> at the member that has no data.</content>
internal sealed partial class ClusterFormation
{
    private const int AttemptsPerWarning = 5;

    /// <summary>Asks the running cluster for a place as a learner, for as long as that takes.</summary>
    /// <param name="verdict">What this directory knows about an earlier member ID. It rules out a bootstrap.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <returns>
    /// Null if this is an initial member and no running cluster responded. That is no permission to vote, because
    /// <see cref="FirstStartRule"/> still requires a response from every other initial member.
    /// </returns>
    public async Task<FormedCluster?> AutoJoinAsync(LostDataVerdict? verdict, CancellationToken cancellation)
    {
        ImmutableArray<Member> listed = Listed(options, out Member self);
        bool mayBootstrap = options.IsNewCluster && verdict is null && listed.Contains(self);
        string[] urls = [.. OtherUrls(listed, self.Id).Union(verdict?.PeerUrls ?? [])];
        for (int attempt = 0; ; attempt++)
        {
            PeerResult<PeerMembers>[] responses =
                await Task.WhenAll(urls.Select(url => calls.GetMembersAsync(url, SurveyTimeout, cancellation)));
            (string Url, PeerMembers Cluster)[] running =
            [
                .. urls.Zip(responses).Where(static pair => FirstStartRule.IsRunning(pair.Second.Value))
                    .Select(static pair => (pair.First, pair.Second.Value!)),
            ];
            if (running.Length == 0 && mayBootstrap)
            {
                return null;
            }

            string reason = running.Length == 0
                ? "no member of a running cluster responds; start the other members, or check the network: "
                    + string.Join("; ", responses.Where(static r => !r.Succeeded).Select(static r => r.Reason))
                : "the members belong to different clusters; stop those of the wrong one";
            if (running.DistinctBy(static pair => pair.Cluster.ClusterId).Count() == 1)
            {
                (string url, PeerMembers cluster) = running[attempt % running.Length];
                PeerResult<ImmutableArray<Member>> result =
                    await RequestUnusedIdAsync(url, AtOwnUrls(cluster.Members) ?? self, cluster, cancellation);
                if (result.Succeeded && AtOwnUrls(result.Value) is { IsStarted: false } learner)
                {
                    log.Info("joining the cluster as a new member", [("member-id", MemberIds.ToText(learner.Id))]);
                    EtcdRelease release =
                        await ChooseReleaseAsync(result.Value.Remove(learner), waits: true, cancellation);
                    return new FormedCluster(learner.Id, cluster.ClusterId, result.Value, result.Value, release);
                }

                reason = result.Reason;
            }

            if (attempt % AttemptsPerWarning == 0)
            {
                log.Warn("waiting to join the cluster", [("peer-urls", urls), ("reason", reason)]);
            }

            await Task.Delay(RejoinPause, clock, cancellation);
        }
    }

    // Names are not resolved, because a stale DNS record can give another member's name this member's address.
    private Member? AtOwnUrls(ImmutableArray<Member> members) =>
        members.FirstOrDefault(member => MemberUrls.SameSet(member.PeerUrls, options.PeerUrls));
}
