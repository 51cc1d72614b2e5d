using System.Net;
using System.Net.Sockets;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Server.Hosting;
using Netcd.Server.Peers.Calls;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Startup.Parts;

/// <summary>Stops a member that was started on a copy of a running member's data directory.</summary>
/// <remarks>
/// The evidence is another process that responds as this very member at its peer URL. A response from the same cluster
/// is not enough, because a stale DNS record can lead to another member. Silence proves nothing.
/// </remarks>
internal sealed class RunningOriginalCheck(EtcdOptions options, EtcdMember member, PeerHttpClient http, ILog log)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    // An address without a listener refuses immediately, so only one that is silent uses up these times.
    private static readonly TimeSpan WaitWithSameSettings = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WaitWithOtherSettings = TimeSpan.FromSeconds(5);

    /// <summary>Call it before the member contacts its peers. Evidence that comes later still stops it.</summary>
    /// <exception cref="BootstrapException">The member is already running.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        // A member without data or without peers cannot disturb a cluster in this way.
        MembershipView stored = MembershipReader.FromBackend(member.Backend);
        if (options.ForceNewCluster || !member.IsRestart || stored.Members.Length == 1)
        {
            return;
        }

        Member? self = stored.Find(member.MemberId) ?? member.Membership.View.Find(member.MemberId);
        IEnumerable<string> urls = self?.PeerUrls ?? options.Urls.AdvertisePeer.Select(static url => url.Text);
        Task asked = Task.WhenAll(urls.Where(url => !IsBoundHere(url)).Select(CheckAsync));
        member.Tasks.Run("check for a running original", _ => asked);
        bool hasMoved = self is { ClientUrls.IsEmpty: false }
            && !MemberUrls.SameSet(self.ClientUrls, [.. options.Urls.AdvertiseClient.Select(static url => url.Text)]);
        await asked.WaitAsync(hasMoved ? WaitWithOtherSettings : WaitWithSameSettings, cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await DiskWait.LeaveServingThread();
        cancellation.ThrowIfCancellationRequested();
        if (member.Faulted.IsCompleted && await member.Faulted is BootstrapException refusal)
        {
            throw refusal;
        }
    }

    private bool IsBoundHere(string url) => options.Urls.ListenPeer.Any(listened => listened.Text == url);

    private async Task CheckAsync(string url)
    {
        try
        {
            if (await RespondsAsThisMemberAsync(url))
            {
                await DiskWait.LeaveServingThread();
                member.Fault(new BootstrapException(
                    $"member {member.MemberId:x} of cluster {member.ClusterId:x} is already running at {url}, so "
                    + $"{options.DataDir} is a copy of its data directory. Two processes with one ID would damage the "
                    + "cluster. To try netcd on this data, run `etcd check`, or restore a snapshot with `etcdutl "
                    + "snapshot restore`. To move the member, stop it first and copy its directory again"));
            }
        }
        catch (Exception e) when (e is HttpRequestException or IOException or SocketException
            or OperationCanceledException or ObjectDisposedException)
        {
            log.Debug("no other process responds as this member", [("address", url), ("error", e.Message)]);
        }
    }

    /// <summary>
    /// etcd has no peer endpoint that returns a member's ID. But a member has a stream for every member that it lists
    /// except itself. The request names no recipient, so every other member rejects it without touching its streams.
    /// </summary>
    private async Task<bool> RespondsAsThisMemberAsync(string url)
    {
        PeerMembers? list = (await new HttpPeerCalls(http).GetMembersAsync(url, Timeout, member.Stopping)).Value;
        if (list is not { Standing: PeerStanding.Settled } || list.ClusterId != member.ClusterId
            || !list.Members.Any(listed => listed.Id == member.MemberId))
        {
            return false;
        }

        using var request = PeerHttpClient.Request(HttpMethod.Get, url, $"/raft/stream/message/{member.MemberId:x}");
        request.Headers.Add(PeerHeaders.ClusterId, MemberIds.ToText(member.ClusterId));
        request.Headers.Add(PeerHeaders.ServerVersion, member.Membership.Release.ToString());
        request.Headers.Add(PeerHeaders.MinClusterVersion, EtcdVersion.MinCluster.ToString());
        request.Headers.Add(PeerHeaders.Instance, http.InstanceId);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(member.Stopping);
        limit.CancelAfter(Timeout);
        using HttpResponseMessage response = await http.SendAsync(request, limit.Token);
        return response.StatusCode == HttpStatusCode.NotFound
            && PeerResponse.Header(response, PeerHeaders.ClusterId) == MemberIds.ToText(member.ClusterId);
    }
}
