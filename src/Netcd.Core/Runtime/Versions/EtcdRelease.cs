namespace Netcd.Core.Membership;

/// <summary>
/// A minor version of etcd that a member can emulate. It determines the version that the member reports and how the
/// member behaves. The patch number is that of the newest etcd release whose fixes netcd has.
/// </summary>
public sealed class EtcdRelease
{
    /// <summary>
    /// etcd 3.5, the last version with the v2 API. Members of etcd 3.4 and 3.5 can take over its data without a
    /// downgrade.
    /// </summary>
    public static readonly EtcdRelease V35 = new(new EtcdVersion(3, 5, 37, ""));

    /// <summary>etcd 3.6, which reads the membership from the database and stores a storage version there.</summary>
    public static readonly EtcdRelease V36 = new(new EtcdVersion(3, 6, 18, ""));

    /// <summary>etcd 3.7, which accepts only log entries in the format of 3.6 and later.</summary>
    public static readonly EtcdRelease V37 = new(new EtcdVersion(3, 7, 5, ""));

    /// <summary>The version that a new cluster emulates by default.</summary>
    public static readonly EtcdRelease Newest = V37;

    /// <summary>All versions that can be emulated, oldest first.</summary>
    public static readonly IReadOnlyList<EtcdRelease> All = [V35, V36, V37];

    private EtcdRelease(EtcdVersion version) => Version = version;

    /// <summary>The server version that is reported to clients and peers.</summary>
    public EtcdVersion Version { get; }

    /// <summary><see cref="Version"/> without its patch: the highest cluster version that such a server can run in.</summary>
    public EtcdVersion Line => Version.ToCluster();

    /// <summary>Returns whether this is the given minor version or a later one.</summary>
    /// <param name="line">For example 3.6.0.</param>
    public bool IsSince(EtcdVersion line) => Line >= line;

    /// <summary>Whether the database records its storage version, so that a downgrade must convert it.</summary>
    public bool HasStorageVersion => IsSince(V36.Line);

    /// <summary>The default number of applied entries between snapshots.</summary>
    public ulong SnapshotCount => IsSince(V36.Line) ? 10_000UL : 100_000UL;

    /// <summary>Returns the oldest version that can run in a cluster of the given version, and at least 3.5.</summary>
    /// <returns>Null if the cluster is newer than every version that can be emulated.</returns>
    public static EtcdRelease? For(EtcdVersion cluster) => All.FirstOrDefault(release => release.IsSince(cluster.ToCluster()));

    /// <summary>Parses a version such as <c>3.6</c>, with or without a patch number.</summary>
    /// <returns>Null if netcd cannot emulate that version.</returns>
    public static EtcdRelease? Parse(string text) =>
        EtcdVersion.TryParse(text, out EtcdVersion version) || EtcdVersion.TryParse(text + ".0", out version)
            ? All.FirstOrDefault(release => release.Line == version.ToCluster())
            : null;

    /// <inheritdoc/>
    public override string ToString() => Version.ToString();
}
