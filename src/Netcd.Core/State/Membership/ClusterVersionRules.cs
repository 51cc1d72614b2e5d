using Netcd.Core.Membership;
using Netcd.Core.Runtime.Versions;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Membership;

/// <summary>How the cluster version is decided, raised, lowered and enforced. Pure functions.</summary>
internal static class ClusterVersionRules
{
    /// <summary>What all members can speak: the lowest of their server versions without patch. Null while any of them is unknown.</summary>
    /// <param name="serverVersions">The <c>etcdserver</c> text of each member's GET /version; null where it did not answer.</param>
    public static EtcdVersion? Lowest(IEnumerable<string?> serverVersions)
    {
        EtcdVersion? lowest = null;
        foreach (string? text in serverVersions)
        {
            if (text is null || !EtcdVersion.TryParse(text, out EtcdVersion version))
            {
                return null;
            }

            lowest = lowest is null || version < lowest.Value ? version : lowest;
        }

        return lowest?.ToCluster();
    }

    /// <summary>The version a leader should propose now, or null for none.</summary>
    /// <param name="leader">What the leader stands for.</param>
    /// <param name="view">The cluster as it is.</param>
    /// <param name="lowest">From <see cref="Lowest"/>.</param>
    public static EtcdVersion? Proposal(EtcdRelease leader, MembershipView view, EtcdVersion? lowest)
    {
        if (view.ClusterVersion is not { } current)
        {
            return lowest ?? EtcdVersion.MinCluster;
        }

        if (lowest is not { } wanted)
        {
            return null;
        }

        EtcdVersion now = current.ToCluster();
        EtcdVersion below = DowngradeTarget(now);
        if (!leader.HasStorageVersion)
        {
            // Until 3.5 a member that came back with an older release was enough to lower the version.
            return IsRaise(now, wanted) || wanted == below ? wanted : null;
        }

        if (!view.Downgrade.Enabled)
        {
            return IsRaise(now, wanted) ? wanted : null;
        }

        return EtcdVersion.Parse(view.Downgrade.TargetVersion) == below && DowngradeTarget(wanted) == below ? below : null;
    }

    /// <summary>The one version that a cluster may be downgraded to.</summary>
    public static EtcdVersion DowngradeTarget(EtcdVersion clusterVersion) =>
        EtcdVersion.Cluster(clusterVersion.Major, clusterVersion.Minor - 1);

    /// <summary>Reads the version of a downgrade request, <c>X.Y</c> or <c>X.Y.Z</c>, without its patch; null when it is in no such form.</summary>
    public static EtcdVersion? ParseDowngradeTarget(string text) =>
        EtcdVersion.TryParse(text, out EtcdVersion version) || EtcdVersion.TryParse(text + ".0", out version)
            ? version.ToCluster()
            : null;

    /// <summary>Whether a downgrade to <paramref name="target"/> may begin.</summary>
    /// <param name="view">The membership after a linearizable wait.</param>
    /// <param name="target">From <see cref="ParseDowngradeTarget"/>; null is refused.</param>
    public static EtcdError ValidateDowngrade(MembershipView view, EtcdVersion? target)
    {
        if (target is null)
        {
            return EtcdError.WrongDowngradeVersionFormat;
        }

        if (view.ClusterVersion is not { } current)
        {
            return EtcdError.ClusterVersionUnavailable;
        }

        if (target.Value != DowngradeTarget(current))
        {
            return EtcdError.InvalidDowngradeTargetVersion;
        }

        return view.Downgrade.Enabled ? EtcdError.DowngradeInProgress : EtcdError.None;
    }

    /// <summary>Whether every member has arrived at the target, so that the leader ends the downgrade.</summary>
    /// <param name="target">The running downgrade's target.</param>
    /// <param name="versions">What each member's GET /version says; null where it did not answer. A leader of 3.5 looks at <c>etcdcluster</c>, later ones at <c>etcdserver</c>.</param>
    public static bool IsDowngradeFinished(EtcdVersion target, IEnumerable<string?> versions)
    {
        foreach (string? text in versions)
        {
            if (text is null || !EtcdVersion.TryParse(text, out EtcdVersion version) || version.ToCluster() != target.ToCluster())
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Why a server of this release must not run in such a cluster (etcd's fatal message, then the way out), or null.</summary>
    public static string? Incompatibility(EtcdRelease server, EtcdVersion? cluster, DowngradeInfo downgrade)
    {
        if (downgrade.Enabled && downgrade.TargetVersion.Length > 0 && !server.HasStorageVersion)
        {
            // etcd can enable a downgrade to 3.4. The members must still start, because canceling it needs a quorum.
            return EtcdVersion.TryParse(downgrade.TargetVersion, out EtcdVersion target) && server.Line >= target
                ? null
                : "invalid downgrade; server version is not allowed to join when downgrade is enabled: this server "
                  + $"emulates etcd {server.Line.MajorMinor}, but the cluster is being downgraded to "
                  + $"{downgrade.TargetVersion}. Restart this member with its previous version and finish that "
                  + $"downgrade first, then run `etcdctl downgrade enable {server.Line.MajorMinor}`";
        }

        return cluster is { } version && server.Line < version.ToCluster()
            ? $"invalid downgrade; server version is lower than determined cluster version: {WayDown(server, version)}"
            : null;
    }

    private static bool IsRaise(EtcdVersion current, EtcdVersion wanted) => current.Major == wanted.Major && current < wanted;

    /// <summary>How a cluster of a newer release can be served by this server.</summary>
    public static string WayDown(EtcdRelease server, EtcdVersion cluster) =>
        $"this server emulates etcd {server.Line.MajorMinor}, but the cluster version is {cluster.MajorMinor}. "
        + (EtcdRelease.For(cluster) is null
            ? $"Start etcd {cluster.MajorMinor} here again"
            : "Restart it without --emulated-version if that flag is set")
        + $"; to move to {server.Line.MajorMinor}, "
        + $"run `{string.Join("`, then `", Enumerable.Range(server.Line.Minor, Math.Max(cluster.Minor - server.Line.Minor, 1)).Reverse().Select(minor => $"etcdctl downgrade enable {server.Line.Major}.{minor}"))}` "
        + "in the running cluster and replace its members when their logs report that they are ready";

    /// <summary>Whether a server may join: at least one member answered, and all that did have a cluster version in the allowed range.</summary>
    /// <param name="server">What the joining server stands for.</param>
    /// <param name="downgradeEnabled">What the peers say about a running downgrade.</param>
    /// <param name="clusterVersions">The <c>etcdcluster</c> text of each other member's GET /version; null where it did not answer.</param>
    public static bool MayJoin(EtcdRelease server, bool downgradeEnabled, IEnumerable<string?> clusterVersions)
    {
        EtcdVersion highest = downgradeEnabled ? EtcdVersion.Cluster(server.Line.Major, server.Line.Minor + 1) : server.Line;
        bool answered = false;
        foreach (string? text in clusterVersions)
        {
            if (text is null || !EtcdVersion.TryParse(text, out EtcdVersion version))
            {
                continue;
            }

            if (version < EtcdVersion.MinCluster || version > highest)
            {
                return false;
            }

            answered = true;
        }

        return answered;
    }

    /// <summary>Why <see cref="MayJoin"/> says no, with the way out.</summary>
    public static string WhyNotJoin(EtcdRelease server, IEnumerable<string?> clusterVersions)
    {
        EtcdVersion? highest = null;
        foreach (string? text in clusterVersions)
        {
            if (text is not null && EtcdVersion.TryParse(text, out EtcdVersion version) && (highest is null || version > highest.Value))
            {
                highest = version;
            }
        }

        return highest is not { } cluster
            ? "no member reported the cluster version; try again when the cluster has a leader"
            : cluster > server.Line ? WayDown(server, cluster)
            : $"this server emulates etcd {server.Line.MajorMinor}, but the cluster version is {cluster.MajorMinor}";
    }
}
