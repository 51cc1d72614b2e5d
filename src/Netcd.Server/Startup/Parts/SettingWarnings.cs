using Netcd.Backup.Stores;
using Netcd.Core.Api;
using Netcd.Core.Membership;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;
using InitialCluster = Netcd.Core.Membership.InitialCluster;

namespace Netcd.Server.Startup.Parts;

/// <summary>Reports settings that do less than they seem to, in the log and in metrics for <c>doctor</c>.</summary>
internal sealed class SettingWarnings(EtcdOptions options, ClusterApi cluster)
{
    private const string DefaultPeerUrl = "http://localhost:2380";

    private readonly string _peerUrls = string.Join(',', options.Urls.AdvertisePeer.Select(static url => url.Text));

    private bool OmitsV2Keys => options.V2.Enable && options.Backup.Location.Length > 0;

    // Other differences are normal, because `member update` does not change the settings.
    private bool HasStalePeerUrl =>
        _peerUrls != DefaultPeerUrl && cluster.Membership.Find(cluster.MemberId)?.PeerUrls is [DefaultPeerUrl];

    private bool LacksItsPeers => HasStalePeerUrl && cluster.Membership.Voters().Count() == 1
        && InitialCluster.TryParse(options.Cluster.InitialCluster, out InitialCluster? listed, out _)
        && listed!.Entries.DistinctBy(static entry => entry.Name).Count() > 1;

    public void Register(MetricRegistry metrics)
    {
        metrics.GaugesFrom(
            "netcd_peer_url_mismatch",
            "1 if the cluster has recorded the default peer URL for this member instead of the configured one.",
            ["configured"],
            () => HasStalePeerUrl ? [new([_peerUrls], 1)] : []);
        metrics.GaugeFrom(
            "netcd_restored_alone",
            "1 if the member is alone at the default peer URL although --initial-cluster lists others, otherwise 0.",
            () => LacksItsPeers ? 1 : 0);
        metrics.GaugeFrom(
            "netcd_backup_omits_v2_keys",
            "1 if the member serves the v2 API, whose keys its continuous backup leaves out, otherwise 0.",
            () => OmitsV2Keys ? 1 : 0);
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
                    ("command", $"etcdctl member update {MemberIds.ToText(cluster.MemberId)} --peer-urls={_peerUrls}"),
                ]);
        }

        if (BackupLocation.MistakeIn(options.Backup.Location) is { } mistake)
        {
            log.Warn(
                $"--backup-to names a local directory, which is probably a mistake; {mistake}",
                [("directory", Path.GetFullPath(options.Backup.Location))]);
        }

        if (OmitsV2Keys)
        {
            log.Warn("the continuous backup does not include v2 keys; copy them with `etcdutl backup`");
        }
    }
}
