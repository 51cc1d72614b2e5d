using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Primitives;

namespace Netcd.Core.Host;

/// <summary>Stops a member that was started on a copy of a running member's data directory.</summary>
/// <remarks>
/// The evidence is another process that responds as this very member at its peer URL. A response from the same cluster
/// is not enough, because a stale DNS record can lead to another member. Silence proves nothing.
/// </remarks>
internal sealed class RunningOriginalCheck(EtcdMember member)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    // An address without a listener refuses immediately, so only one that is silent uses up these times.
    private static readonly TimeSpan WaitWithSameSettings = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WaitWithOtherSettings = TimeSpan.FromSeconds(5);

    private readonly MemberOptions _options = member.Environment.Options;

    /// <summary>Call it before the member contacts its peers. Evidence that comes later still stops it.</summary>
    /// <returns>The refusal, or null.</returns>
    public async Task<string?> RunAsync(CancellationToken cancellation)
    {
        // A member without data or without peers cannot disturb a cluster in this way.
        MembershipView stored = MembershipReader.FromBackend(member.Backend);
        if (_options.ForceNewCluster || !member.Environment.Files.IsRestart || stored.Members.Length == 1)
        {
            return null;
        }

        Member? self = stored.Find(member.MemberId) ?? member.Membership.View.Find(member.MemberId);
        string[] urls = [.. (self?.PeerUrls ?? _options.PeerUrls).Except(_options.ListenPeerUrls ?? _options.PeerUrls)];
        Task asked = Task.WhenAll(urls.Select(CheckAsync));
        member.Tasks.Run("check for a running original", _ => asked);
        bool hasMoved = self is { ClientUrls.IsEmpty: false }
            && !MemberUrls.SameSet(self.ClientUrls, _options.ClientUrls);
        await asked.WaitAtMostAsync(hasMoved ? WaitWithOtherSettings : WaitWithSameSettings, member.Environment.Clock)
            .WaitOrCancelAsync(cancellation);
        await DiskWait.LeaveServingThread();
        return member.Faulted.IsCompleted ? (await member.Faulted as BootstrapException)?.Message : null;
    }

    private async Task CheckAsync(string url)
    {
        IPeerCalls calls = member.Environment.Calls;
        PeerMembers? list = (await calls.GetMembersAsync(url, Timeout, member.Stopping)).Value;
        if (list is { Standing: PeerStanding.Settled } && list.ClusterId == member.ClusterId
            && list.Members.Any(listed => listed.Id == member.MemberId)
            && (await calls.IsMemberAsync(url, member.Membership, Timeout, member.Stopping)).Value)
        {
            member.Fault(new BootstrapException(
                $"member {member.MemberId:x} of cluster {member.ClusterId:x} is already running at {url}, so "
                + $"{_options.DataDirectory} is a copy of its data directory. Two processes with one ID would damage "
                + "the cluster. To try netcd on this data, run `etcd check`, or restore a snapshot with `etcdutl "
                + "snapshot restore`. To move the member, stop it first and copy its directory again"));
        }
    }
}
