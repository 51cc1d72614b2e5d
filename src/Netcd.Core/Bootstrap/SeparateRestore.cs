using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Primitives;

namespace Netcd.Core.Bootstrap;

/// <summary>Keeps members that were each restored as a cluster of their own from serving side by side.</summary>
/// <remarks>
/// A member asks only once it responds itself, so of any two at least one sees the other. It records its refusal in
/// <c>member/separate</c>, because it would otherwise take the other's place as soon as that one restarts.
/// </remarks>
internal sealed class SeparateRestore(Markers markers, MemberOptions options)
{
    private const string DefaultPeerUrl = "http://localhost:2380";

    private IEnumerable<string> OtherUrls => InitialCluster.TryParse(options.InitialCluster, out var cluster, out _)
        ? cluster!.Entries.Where(entry => entry.Name != options.Name).Select(static entry => entry.Url)
            .Except(options.PeerUrls)
        : [];

    /// <summary>Returns the other peer URLs of the settings, if the data was restored without them.</summary>
    public string[] UnknownUrls(MembershipView stored, bool isRestored) =>
        stored is { Members: [var self], Removed.Count: 0 } && (isRestored || self.PeerUrls is [DefaultPeerUrl])
            ? [.. OtherUrls]
            : [];

    /// <summary>Returns the refusal of an earlier start, as long as the settings still name that peer.</summary>
    public string? FindRefusal() =>
        markers[Marker.Separate] is [var url] && OtherUrls.Contains(url) ? Refusal(url) : null;

    /// <summary>Asks the other members of the settings. One that is silent or has no data is no obstacle.</summary>
    /// <returns>The refusal if one of them runs as another cluster, or null.</returns>
    public async Task<string?> FindRivalAsync(
        BootstrappedMember member, IPeerCalls calls, CancellationToken cancellation)
    {
        string[] urls = UnknownUrls(member.Membership.View, member.IsRestored);
        TimeSpan timeout = PeerSurvey.TimeoutFor(options.ElectionTimeout);
        PeerResult<PeerMembers>[] responses =
            await Task.WhenAll(urls.Select(url => calls.GetMembersAsync(url, timeout, cancellation)));
        await DiskWait.LeaveServingThread();
        foreach ((string url, PeerResult<PeerMembers> response) in urls.Zip(responses))
        {
            // A member may have joined meanwhile, and another name of this host leads back to this member.
            if (member.Membership.View.Members is [var self]
                && response.Value is { Standing: PeerStanding.Settled, Members: [var first, ..] }
                && !(first.Name == self.Name && first.ClientUrls.SequenceEqual(self.ClientUrls)))
            {
                markers.Write(Marker.Separate, url);
                return Refusal(url);
            }
        }

        return null;
    }

    private string Refusal(string url) =>
        $"this member was restored as a separate cluster, and {url} from its --initial-cluster has responded as "
        + $"another one. To join that cluster, {RecoveryAdvice.MoveAside} and run "
        + $"`{RecoveryAdvice.ReplaceCommand(options.Name, options.PeerUrls)}` there. Or move the data of all members "
        + "aside, and restore each with its own settings, as in `etcdutl snapshot restore FILE "
        + $"{RecoveryAdvice.RestoreFlags(options)}`. To keep this member's data instead, stop the others and run "
        + $"`rm {ShellText.Path(markers.PathOf(Marker.Separate))}`";
}
