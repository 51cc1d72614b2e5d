using System.Collections.Immutable;
using Netcd.Core.Membership;
using Netcd.Core.Peers;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <content><c>--auto-rejoin</c> at the member that has lost its data.</content>
internal sealed partial class ClusterFormation
{
    private static readonly TimeSpan RejoinPatience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RejoinPause = TimeSpan.FromSeconds(1);

    /// <summary>Has the others replace this member's old identity by a learner, and joins as that.</summary>
    /// <returns>Null when this is an ordinary first start.</returns>
    /// <exception cref="BootstrapException">The others refuse.</exception>
    public async Task<FormedCluster?> RejoinAsync(TimeProvider clock, CancellationToken cancellation)
    {
        string[] urls = OtherUrls(Listed(out Member self), self.Id);
        if (await AskAsync(urls, FoundingTimeout, cancellation) is not { } running)
        {
            return null;
        }

        if (Own(running.Members) is { IsLearner: false } voter && !await HasStartedBeforeAsync(running, running.Members.Remove(voter), voter.Id, FoundingTimeout, cancellation))
        {
            return null;
        }

        long began = clock.GetTimestamp();
        for (int attempt = 0; ; attempt++)
        {
            string url = urls[attempt % urls.Length];
            running = await AskAsync([url], FoundingTimeout, cancellation) ?? running;
            Member lost = Own(running.Members) ?? self;
            PeerResult<ImmutableArray<Member>> answer = await calls.RejoinAsync(url, lost, JoiningTimeout, cancellation);
            if (answer.Succeeded && Own(answer.Value) is { IsStarted: false } successor)
            {
                log.Warn("this member has no data and rejoins its cluster under a new id", [("local-member-id", MemberIds.ToText(successor.Id))]);
                return new FormedCluster(successor.Id, running.ClusterId, answer.Value, answer.Value, await ChooseReleaseAsync(answer.Value.Remove(successor), cancellation));
            }

            if (clock.GetElapsedTime(began) > RejoinPatience)
            {
                throw new BootstrapException(
                    $"cannot rejoin the cluster ({answer.Reason}): the other members must run with --auto-rejoin and have a quorum without this one. Start them; if a majority is lost, see `etcdutl recover`");
            }

            log.Warn("cannot rejoin the cluster yet", [("address", url), ("error", answer.Reason)]);
            await Task.Delay(RejoinPause, clock, cancellation);
        }
    }

    private Member? Own(ImmutableArray<Member> members) => members.FirstOrDefault(member => options.PeerUrlComparer.AreSame(member.PeerUrls, options.PeerUrls));
}
