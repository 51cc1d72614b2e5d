using Netcd.Core.Membership;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Chooses the etcd version to emulate: the configured one, or else that of the cluster. A restart alone therefore
/// never upgrades a cluster, which would prevent a rollback.
/// </summary>
internal sealed class ReleaseChoice(MemberOptions options)
{
    /// <summary>What an operator can do about v2 keys that prevent a later version.</summary>
    public const string V2Remedy = "Start with --emulated-version=3.5 --enable-v2 to keep using or delete them, or "
        + "ignore them with --v2-deprecation=write-only-skip-check";

    /// <summary>Whether the member has keys of the v2 API, which ended with 3.5.</summary>
    public bool HoldsV2Keys { get; init; }

    /// <summary>The version for a new cluster, or for one whose version has not been decided yet.</summary>
    /// <exception cref="BootstrapException">
    /// The configured version does not have the v2 API, but the v2 API is enabled.
    /// </exception>
    public EtcdRelease ForNewCluster => Allow(options.Release ?? (options.ServesV2 || HoldsV2Keys ? EtcdRelease.V35 : EtcdRelease.Newest));

    /// <summary>Returns the stage of <c>--v2-deprecation</c> that a setting means in a version.</summary>
    public static string V2Stage(string setting, EtcdRelease release) =>
        setting is not ("auto" or "not-yet") ? setting
        : release.IsSince(EtcdRelease.V36.Line) ? "write-only"
        : "not-yet";

    /// <summary>Returns the version for an existing cluster.</summary>
    /// <param name="version">The cluster version, or null if it has not been decided yet.</param>
    /// <exception cref="BootstrapException">The cluster has no v2 API any more, but this member is to serve it.</exception>
    public EtcdRelease For(EtcdVersion? version) =>
        version is { } known
            ? Allow(options.Release ?? EtcdRelease.For(known) ?? EtcdRelease.Newest) // One that is newer than all releases is refused by its version.
            : ForNewCluster;

    /// <summary>Returns the version for a member that restarts.</summary>
    /// <param name="version">The version that it follows, or null.</param>
    /// <param name="isDecided">Whether that is the cluster version.</param>
    /// <param name="holdsV2Keys">Returns whether it has v2 keys, in its Raft snapshot or in its WAL.</param>
    /// <param name="warnings">Receives the warning about v2 keys that are no longer accessible.</param>
    /// <exception cref="BootstrapException">The member would lose the v2 API or its keys.</exception>
    public EtcdRelease ForRestart(EtcdVersion? version, bool isDecided, Func<bool> holdsV2Keys, List<string> warnings)
    {
        EtcdRelease release = For(version);
        if (!release.HasStorageVersion || !holdsV2Keys())
        {
            return release;
        }

        if (!isDecided || version < EtcdRelease.V36.Line)
        {
            return new ReleaseChoice(options) { HoldsV2Keys = true }.For(isDecided ? version : null);
        }

        // The cluster version has risen already. A refusal would prevent the downgrade, which is the only way back.
        warnings.Add(
            $"this member has v2 keys, which are not accessible in etcd {release.Line.MajorMinor}. To use them, lower "
            + "the cluster to 3.5 with `etcdctl downgrade enable`, and restart with --enable-v2");
        return release;
    }

    private EtcdRelease Allow(EtcdRelease release) =>
        !release.HasStorageVersion ? release
        : options.ServesV2 ? throw new BootstrapException(
            $"--enable-v2: the v2 API was removed after etcd 3.5, but this member emulates {release.Line.MajorMinor}. "
            + "Remove the flag, or use --emulated-version=3.5. If the cluster version is above 3.5, first downgrade "
            + "the cluster with `etcdctl downgrade enable`. To try the v2 API without your data, use a new --data-dir")
        : HoldsV2Keys && !options.IgnoresV2Keys ? throw new BootstrapException(
            "detected disallowed custom content in v2store: the store contains v2 keys, which are not accessible in "
            + $"etcd {release.Line.MajorMinor}. {V2Remedy}") { Guard = "v2-keys" }
        : release;
}
