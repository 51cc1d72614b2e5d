using System.Collections.Immutable;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <content>Implements <c>--initial-cluster-state=existing</c> at a member that has no data.</content>
internal sealed partial class ClusterFormation
{
    private static readonly TimeSpan JoiningPause = TimeSpan.FromMilliseconds(200);

    // Peers apply a membership change at different times, and `member add` returns as soon as one of them has. A peer
    // that lags may not list this member, or may still list its predecessor at the same address. One peer's list is
    // therefore no reason to fail while there are other peers to ask.
    private async Task<FormedCluster> JoinAsync(CancellationToken cancellation)
    {
        ImmutableArray<Member> listed = Listed(options, out Member self);
        List<PeerMembers> responses = [];
        BootstrapException? firstError = null;
        foreach (string url in OtherUrls(listed, self.Id))
        {
            if (await AskAsync([url], JoiningTimeout, cancellation) is not { } running)
            {
                continue;
            }

            responses.Add(running);
            if (options.JoinsCurrentMembers && !running.Members.Any(member => HasSameUrls(member, self)))
            {
                log.Warn("a peer does not list this member yet", [("address", url + "/members")]);
                continue;
            }

            BootstrapException? refusal = null;
            if (TryMatch(listed, self, running, out ImmutableArray<Member> members, out string error))
            {
                ulong selfId = members.First(m => m.Name == options.Name).Id;
                var rule = new FirstStartRule(running.ClusterId, selfId, running.Members);

                // An earlier response still counts, because this peer may be the one that lags.
                if (!responses.Any(rule.ProvesEarlierStart))
                {
                    Task<EtcdRelease> release = ChooseReleaseAsync(rule.Others, waits: false, cancellation);
                    return await IsFirstStartAsync(rule, selfId, cancellation)
                        ? new FormedCluster(selfId, running.ClusterId, members, running.Members, await release)
                        : throw HasRunBefore(selfId);
                }

                refusal = HasRunBefore(selfId);
            }

            firstError ??= refusal ??= new BootstrapException(error) { Guard = "join-member-list" };
            error = refusal?.Message ?? error;
            log.Warn("cannot join with the member list of a peer", [("address", url + "/members"), ("error", error)]);
        }

        throw firstError ?? new BootstrapException(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs");
    }

    /// <summary>Gives the members of the flags the IDs that a peer reports, or returns etcd's error.</summary>
    private bool TryMatch(
        ImmutableArray<Member> listed,
        Member self,
        PeerMembers running,
        out ImmutableArray<Member> members,
        out string error)
    {
        if (options.JoinsCurrentMembers)
        {
            listed = [.. running.Members.Select(member => HasSameUrls(member, self) ? self : AsListed(member))];
        }

        if (JoinedCluster.TryAssignIds(listed, running.Members, options.PeerUrlComparer, out members, out error))
        {
            return true;
        }

        string existing = string.Join(' ', running.Members.Select(m => MemberIds.ToText(m.Id)));
        error = $"error validating peerURLs {{ClusterID:{MemberIds.ToText(running.ClusterId)} Members:[{existing}] "
            + $"RemovedMemberIDs:[]}}: {error}";
        return false;
    }

    /// <summary>Asks the other members until their responses decide whether a joining member has run before.</summary>
    /// <exception cref="BootstrapException">Too few of them respond.</exception>
    private async Task<bool> IsFirstStartAsync(FirstStartRule rule, ulong selfId, CancellationToken cancellation)
    {
        var survey = new PeerSurvey(calls, log);
        long began = clock.GetTimestamp();
        for (PeerMembers?[] responses = []; !responses.Any(rule.ProvesEarlierStart);)
        {
            responses = await survey.MembersAsync(rule.Others, JoiningTimeout, cancellation);
            if (rule.Permits(responses))
            {
                return true;
            }

            if (clock.GetElapsedTime(began) > RejoinPatience)
            {
                string silent = string.Join(',', rule.Silent(responses).SelectMany(static member => member.PeerUrls));
                throw new BootstrapException(
                    $"cannot tell whether member {MemberIds.ToText(selfId)} has run before and lost its data, because "
                    + $"the members at {silent} did not confirm that it is new. Start them; if they are permanently "
                    + "lost, see `etcdutl recover`")
                {
                    Guard = "join-unconfirmed",
                };
            }

            await Task.Delay(JoiningPause, clock, cancellation);
        }

        return false;
    }

    private BootstrapException HasRunBefore(ulong selfId) => new(
        $"member {MemberIds.ToText(selfId)} has run before, but {options.DataDirectory} holds none of its data: "
        + RecoveryAdvice.AfterLoss(selfId))
    {
        Guard = "join-has-run",
    };

    // A member that has not started yet has no name. The log brings the real one.
    private static Member AsListed(Member member) => new()
    {
        Id = member.Id,
        PeerUrls = member.PeerUrls,
        Name = member.IsStarted ? member.Name : MemberIds.ToText(member.Id),
    };

    private bool HasSameUrls(Member a, Member b) => options.PeerUrlComparer.AreSame(a.PeerUrls, b.PeerUrls);
}
