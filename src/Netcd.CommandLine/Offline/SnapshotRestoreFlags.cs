using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Core.Host.Offline;

namespace Netcd.CommandLine.Offline;

/// <summary>Flags of snapshot restore.</summary>
internal static class SnapshotRestoreFlags
{
    /// <summary>What the help of snapshot restore says about its defaults.</summary>
    public const string Description =
        """
        It raises the revision and marks the history as compacted, unless you give --bump-revision=0. For a member's
        database, it includes the v2 keys and the writes that are only in the WAL beside the file.
        """;

    private static readonly Flag DataDirectory = Flag.Text("data-dir", "data directory to create (default: NAME.etcd)");

    /// <summary>Those that describe the member to make, wherever its data comes from.</summary>
    public static readonly IReadOnlyList<Flag> NewMember =
    [
        DataDirectory,
        Flag.Text("wal-dir", "WAL directory to create (default: inside the data directory)"),
        Flag.Text("initial-cluster",
            "members of the new cluster, as comma-separated NAME=URL pairs", "default=http://localhost:2380"),
        Flag.Text("initial-cluster-token",
            "token that makes the cluster and member IDs differ from those of other clusters", "etcd-cluster"),
        Flag.Text("initial-advertise-peer-urls",
            "peer URLs of the restored member, comma-separated", "http://localhost:2380"),
        Flag.Text("name", "name of the restored member", "default"),
        new("bump-revision", FlagKind.UInt64, "0",
            "least amount by which to increase the latest revision, which then also follows the clock past those of "
            + "earlier restores (0 keeps the revisions and the history)"),
        Flag.Switch("mark-compacted",
            "mark all revisions before the new latest revision as compacted (required with --bump-revision)"),
    ];

    /// <summary>All of them.</summary>
    public static readonly IReadOnlyList<Flag> All =
    [
        .. NewMember,
        Flag.Switch("skip-hash-check",
            "skip the checksum verification (required for a database copied from a data directory)"),
        new("initial-memory-map-size", FlagKind.UInt64, "0",
            "accepted for compatibility and ignored; netcd maps the database as needed"),
    ];

    /// <summary>Whether the data directory is named, which etcdutl 3.5 wants.</summary>
    public static bool NamesDirectory(FlagValues flags) => flags.IsSet(DataDirectory.Name);

    /// <summary>The settings.</summary>
    /// <exception cref="CommandException">The flags make no sense together.</exception>
    public static SnapshotRestoreOptions ToOptions(FlagValues flags, string snapshot) =>
        ToNewMember(flags, snapshot) with { SkipHashCheck = flags.Bool("skip-hash-check") };

    /// <summary>The settings of <see cref="NewMember"/>.</summary>
    /// <exception cref="CommandException">The flags make no sense together.</exception>
    public static SnapshotRestoreOptions ToNewMember(FlagValues flags, string origin)
    {
        ulong bump = flags.UInt64("bump-revision");
        bool isMarked = flags.Bool("mark-compacted");
        if (bump > 0 != isMarked)
        {
            throw CommandException.BadArguments(
                isMarked ? "--bump-revision required if --mark-compacted" : "--mark-compacted required if --revision-bump > 0");
        }

        return new SnapshotRestoreOptions
        {
            SnapshotPath = origin,
            Name = flags.Text("name"),
            DataDirectory = flags.Text("data-dir"),
            WalDirectory = flags.Text("wal-dir"),
            InitialCluster = flags.Text("initial-cluster"),
            InitialClusterToken = flags.Text("initial-cluster-token"),
            PeerUrls = flags.Text("initial-advertise-peer-urls"),
            BumpRevision = flags.IsSet("bump-revision") || flags.IsSet("mark-compacted") ? bump : null,
        };
    }
}
