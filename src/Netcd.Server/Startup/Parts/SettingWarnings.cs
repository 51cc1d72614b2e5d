using Netcd.Backup.Stores;
using Netcd.Core.Api;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup.Parts;

/// <summary>Reports settings that do less than they seem to, in the log and in metrics for <c>doctor</c>.</summary>
internal sealed class SettingWarnings(EtcdOptions options, ClusterApi cluster, PeerUrlMonitor address)
{
    private const string DefaultPeerUrl = PeerUrlMonitor.DefaultUrl;

    private readonly string _peerUrls = string.Join(',', options.Urls.AdvertisePeer.Select(static url => url.Text));

    private bool HasStalePeerUrl =>
        _peerUrls != DefaultPeerUrl && cluster.Membership.Find(cluster.MemberId)?.PeerUrls is [DefaultPeerUrl];

    private bool LacksItsPeers => HasStalePeerUrl && cluster.Membership.Voters().Count() == 1
        && InitialCluster.TryParse(options.Cluster.InitialCluster, out InitialCluster? listed, out _)
        && listed!.Entries.DistinctBy(static entry => entry.Name).Count() > 1;

    public void Register(MetricRegistry metrics)
    {
        metrics.GaugesFrom(
            "netcd_peer_url_mismatch",
            "1 if the cluster has recorded a peer URL for this member that is the default or does not lead to it.",
            ["configured"],
            () => HasStalePeerUrl ? [new([_peerUrls], 1)] : address.IsWrong ? [new([address.Configured], 1)] : []);
        metrics.GaugesFrom(
            "netcd_member_peer_urls",
            "1 for each member, with the peer URLs that this member dials. It is available without a quorum.",
            ["member_id", "urls"],
            () =>
            [
                .. cluster.Membership.Members.Select(static member => new KeyValuePair<string[], double>(
                    [MemberIds.ToText(member.Id), string.Join(',', member.PeerUrls)], 1)),
            ]);
        metrics.Gauges("netcd_member_settings", "1, with the member's --name and --listen-peer-urls.", "name", "listen")
            .With(options.Name, string.Join(',', options.Urls.ListenPeer.Select(static url => url.Text))).Set(1);
        metrics.GaugesFrom(
            "netcd_request_limit",
            "The value of each flag that limits requests and should be the same on all members.",
            ["flag"],
            () =>
            [
                new(["max-request-bytes"], options.Limits.MaxRequestBytes),
                new(["max-txn-ops"], options.Limits.MaxTxnOps),
                new(["max-user-rate"], options.Limits.MaxUserRate),
                new(["max-connection-rate"], options.Limits.MaxConnectionRate),
            ]);
        metrics.Gauge("netcd_election_timeout_seconds", "The member's --election-timeout, in seconds.")
            .Set(options.Raft.ElectionTimeout.TotalSeconds);
        metrics.GaugeFrom(
            "netcd_restored_alone",
            "1 if the member is alone at the default peer URL although --initial-cluster lists others, otherwise 0.",
            () => LacksItsPeers ? 1 : 0);
        metrics.GaugeFrom(
            "netcd_takeover_configured",
            "1 if the member was started with --take-over-from, otherwise 0.",
            () => options.Member.TakeOverFrom.Length > 0 ? 1 : 0);
    }

    /// <summary>Logs the warnings. Call it once the member has caught up with its cluster.</summary>
    public void Write(ILog log)
    {
        if (HasStalePeerUrl)
        {
            log.Warn(
                "the recorded peer URL of this member is not its own, so no other member can reach it. If several "
                + "members were restored without their peer URLs, they are now separate clusters; run `etcdctl "
                + "doctor` with all of their endpoints",
                [
                    ("recorded-peer-url", DefaultPeerUrl),
                    ("command", $"etcdctl member update {cluster.MemberId:x} --peer-urls={ShellText.Quote(_peerUrls)}"),
                ]);
        }

        if (BackupLocation.MistakeIn(options.Backup.Location) is { } mistake)
        {
            log.Warn(
                $"--backup-to names a local directory, which is probably a mistake; {mistake}",
                [("directory", Path.GetFullPath(options.Backup.Location))]);
        }
    }
}
