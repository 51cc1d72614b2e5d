using Netcd.Core.Api;
using Netcd.Core.Membership;
using Netcd.Core.State.Membership;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Metrics;

/// <summary>Series about the server as a whole: identity, version, quota; and those that etcd exports from the start although nothing moves them yet.</summary>
internal static class ServerMetrics
{
    /// <summary>Registers what can be told without a member.</summary>
    public static void RegisterProcess(MetricRegistry registry)
    {
        registry.Gauges("etcd_server_go_version", "Which Go version server is running with. 1 for 'server_go_version' label with current version.", "server_go_version").With(BuildInfo.Runtime).Set(1);
        registry.Gauges("netcd_build_info",
            "The netcd release and the newest etcd version that it can emulate. The value is always 1.",
            "version", "etcd_version", "commit")
            .With(BuildInfo.Netcd, BuildInfo.Etcd, BuildInfo.Commit).Set(1);
        _ = new ConfigurationMetrics(registry);
        ReservedMetrics.Register(registry);
        ProcessMetrics.Register(registry);
        RuntimeMetrics.Register(registry);
    }

    /// <summary>Registers what a member tells.</summary>
    public static void Register(MetricRegistry registry, EtcdOptions options, ClusterApi cluster, MaintenanceApi maintenance, V2Api v2)
    {
        registry.Gauges("etcd_server_version", "Which version is running. 1 for 'server_version' label with current version.", "server_version").With(maintenance.Versions.Server).Set(1);
        registry.Gauges("etcd_server_id", "Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.", "server_id").With(MemberIds.ToText(cluster.MemberId)).Set(1);
        registry.GaugeFrom("etcd_server_quota_backend_bytes", "Current backend storage quota size in bytes.", () => maintenance.QuotaBytes);
        registry.GaugeFrom("etcd_server_is_learner", "Whether or not this member is a learner. 1 if is, 0 otherwise.", () => cluster.IsLearner ? 1 : 0);
        registry.GaugeFrom(
            "netcd_max_learners", "The value of --max-learners on this member.", () => options.Cluster.MaxLearners);
        registry.GaugesFrom("etcd_cluster_version", "Which version is running. 1 for 'cluster_version' label with current cluster version", ["cluster_version"], () =>
            cluster.Membership.ClusterVersion is { } version ? [new([version.MajorMinor], 1)] : []);
        registry.GaugeFrom(
            "netcd_leader_priority", "The member's --leader-priority.", () => options.Member.LeaderPriority);
        registry.GaugesFrom(
            "netcd_member_is_voter",
            "1 for each voter and 0 for each learner that this member knows. It is available without a quorum.",
            ["member_id", "name"],
            () =>
            [
                .. cluster.Membership.Members.Select(static member => new KeyValuePair<string[], double>(
                    [MemberIds.ToText(member.Id), member.Name], member.IsLearner ? 0 : 1)),
            ]);
        V2StoreMetrics.Register(registry, v2.Store);
        if (cluster.Release.IsSince(EtcdRelease.V36.Line))
        {
            registry.GaugesFrom("etcd_network_known_peers", "The current number of known peers.", ["Local", "Remote"], () => KnownPeers(cluster));
            MetricFamilyOf<Gauge> features = registry.Gauges("etcd_server_feature_enabled", "Whether or not a feature is enabled. 1 is enabled, 0 is not.", "name", "stage");
            features.With("AllAlpha", FeatureGate.Alpha).Set(options.Monitoring.AllAlphaGates ? 1 : 0);
            features.With("AllBeta", FeatureGate.Beta).Set(options.Monitoring.AllBetaGates ? 1 : 0);
            foreach (FeatureGate gate in FeatureGate.All.Where(gate => cluster.Release.IsSince(gate.Since.Line)))
            {
                features.With(gate.Name, gate.Stage).Set(gate.IsOn(options) ? 1 : 0);
            }
        }
    }

    /// <summary>1 for each member, 0 for those that were removed.</summary>
    private static List<KeyValuePair<string[], double>> KnownPeers(ClusterApi cluster)
    {
        MembershipView view = cluster.Membership;
        string local = MemberIds.ToText(cluster.MemberId);
        return [
            .. view.Members.Select(member => KeyValuePair.Create((string[])[local, MemberIds.ToText(member.Id)], 1.0)),
            .. view.Removed.Order().Select(id => KeyValuePair.Create((string[])[local, MemberIds.ToText(id)], 0.0))];
    }
}
