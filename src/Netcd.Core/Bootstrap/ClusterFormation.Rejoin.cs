using System.Collections.Immutable;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <content><c>--auto-rejoin</c> at the member that has lost its data.</content>
internal sealed partial class ClusterFormation
{
    private static readonly TimeSpan RejoinPatience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RejoinPause = TimeSpan.FromSeconds(1);

    /// <summary>Has the others replace this member's old identity by a learner, and joins as that.</summary>
    /// <param name="verdict">What an earlier start found out, if anything.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <returns>Null when this is an ordinary first start.</returns>
    /// <exception cref="BootstrapException">The others refuse.</exception>
    public async Task<FormedCluster?> RejoinAsync(LostDataVerdict? verdict, CancellationToken cancellation)
    {
        string[] urls = [.. OtherUrls(Listed(options, out Member self), self.Id).Union(verdict?.PeerUrls ?? [])];
        if (await FindOwnClusterAsync(urls, cancellation) is not { } running)
        {
            return null;
        }

        if (Own(running.Members) is { IsLearner: false } voter
            && verdict?.Owner.ClusterId != running.ClusterId
            && !await HasStartedBeforeAsync(
                running, running.Members.Remove(voter), voter.Id, SurveyTimeout, cancellation))
        {
            return null;
        }

        // Only the member that began a replacement can finish it, and the flags may not list that member.
        urls = [.. urls.Union(OtherUrls(running.Members, Own(running.Members)?.Id ?? 0))];
        long began = clock.GetTimestamp();
        for (int attempt = 0; ; attempt++)
        {
            string url = urls[attempt % urls.Length];
            PeerMembers? asked = await FindOwnClusterAsync([url], cancellation);
            running = asked ?? running;
            Member lost = Own(running.Members) ?? self;
            PeerResult<ImmutableArray<Member>> answer = asked is null
                ? PeerResult<ImmutableArray<Member>>.NoAnswer($"no member of this cluster responds at {url}")
                : await RequestUnusedIdAsync(url, lost, asked, cancellation);
            if (answer.Succeeded && Own(answer.Value) is { IsStarted: false } successor)
            {
                log.Warn(
                    "this member has no data and is rejoining its cluster under a new ID",
                    [("local-member-id", MemberIds.ToText(successor.Id))]);
                EtcdRelease release =
                    await ChooseReleaseAsync(answer.Value.Remove(successor), waits: true, cancellation);
                return new FormedCluster(successor.Id, running.ClusterId, answer.Value, answer.Value, release);
            }

            if (clock.GetElapsedTime(began) > RejoinPatience)
            {
                throw new BootstrapException(
                    $"cannot rejoin the cluster ({answer.Reason}): the other members must run with --auto-rejoin and have a quorum without this one. Start them; if a majority is lost, see `etcdutl recover`")
                {
                    Guard = "rejoin-refused",
                };
            }

            log.Warn("cannot rejoin the cluster yet", [("address", url), ("error", answer.Reason)]);
            await Task.Delay(RejoinPause, clock, cancellation);
        }
    }

    /// <summary>Returns whether another member responds, and lists this one and at least two other voters.</summary>
    public async Task<bool> IsKnownToRunningClusterAsync(CancellationToken cancellation) =>
        await FindOwnClusterAsync([.. OtherUrls(Listed(options, out Member self), self.Id)], cancellation)
            is { } running
        && Own(running.Members) is { } own
        && running.Members.Count(member => !member.IsLearner && member != own) >= 2;

    /// <summary>Asks a member for a place. It may offer an ID whose earlier start only the leader has seen.</summary>
    private async Task<PeerResult<ImmutableArray<Member>>> RequestUnusedIdAsync(
        string url, Member lost, PeerMembers running, CancellationToken cancellation)
    {
        PeerResult<ImmutableArray<Member>> answer = await calls.RejoinAsync(url, lost, JoiningTimeout, cancellation);
        return answer.Succeeded && answer.Value.FirstOrDefault(member => member.Id == lost.Id) is { } same
            && await HasStartedBeforeAsync(running, answer.Value.Remove(same), same.Id, SurveyTimeout, cancellation)
            ? PeerResult<ImmutableArray<Member>>.NoAnswer("only another member knows that this one has run before")
            : answer;
    }

    private async Task<PeerMembers?> FindOwnClusterAsync(string[] urls, CancellationToken cancellation)
    {
        foreach (string url in urls)
        {
            if (await AskAsync([url], SurveyTimeout, cancellation) is not { } running)
            {
                continue;
            }

            if (IsOwnCluster(running))
            {
                return running;
            }

            log.Warn(
                "not rejoining a cluster that was bootstrapped with another --initial-cluster-token",
                [("address", url), ("cluster-id", MemberIds.ToText(running.ClusterId))]);
        }

        return null;
    }

    /// <summary>
    /// The token is not stored anywhere, but the IDs of the cluster and of its initial members are computed from it. A
    /// member that was added later has no token. For that member, the others decide by its peer URLs alone.
    /// </summary>
    private bool IsOwnCluster(PeerMembers running) =>
        !options.IsNewCluster
        || running.ClusterId == Describe(options).ClusterId
        || running.Members.Any(member => member.Id == MemberIds.Compute(member.PeerUrls, options.InitialClusterToken));

    private Member? Own(ImmutableArray<Member> members) => members.FirstOrDefault(member => options.PeerUrlComparer.AreSame(member.PeerUrls, options.PeerUrls));
}
