using Netcd.Core.Bootstrap;
using Netcd.Core.Duties;
using Netcd.Core.Membership;
using Netcd.Storage;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host;

/// <summary>The guards of a start, in the order in which they run. The first one that objects ends the start.</summary>
internal static class StartGuards
{
    private const string ForgetfulVoter = "a member votes without the writes that it has acknowledged";
    private const string WrongKeys = "the member serves wrong keys";
    private const string ForgottenWrites = "committed writes are forgotten";

    public static readonly StartGuard[] All =
    [
        // A row without a check belongs to a procedure that meets its evidence on the way, and names it in a refusal.
        new("directory-in-use", "another process has locked the WAL or the database",
            "two processes write the same files"),
        new("takeover-with-force", "both flags are set",
            "the survivors continue separately") { Files = static c => c.TakeoverWithForce() },
        new("removed-with-wal-dir", "a removed member has its WAL in another directory",
            "a crash leaves the WAL behind") { Files = static c => c.RemovedWithWalDirectory() },
        new("damaged-markers", "a marker file cannot be read",
            "the member forgets a takeover or a loss") { Files = static c => c.DamagedMarkers() },
        new("unfinished-restore", "a restore has begun in the data directory, and has not finished",
            "an empty cluster serves in place of that data") { Files = static c => c.UnfinishedRestore() },
        new("database-without-wal", "a database or a snapshot exists, but no WAL",
            "the database skips new writes") { Files = static c => c.DatabaseWithoutWal() },
        new("lost-id", "the cluster knew this ID before the member had this data",
            ForgetfulVoter) { Files = static c => c.LostId() },
        new("misplaced-data", "a stopped member that had keys or users is one directory level away",
            "an empty cluster serves in place of that data") { Files = static c => c.MisplacedData() },
        new("damaged-wal", "the WAL is damaged before its last synced record",
            "acknowledged writes or votes are forgotten") { Files = static c => c.DamagedWal() },
        new("foreign-database", "the database has other members, terms or keys than the WAL",
            "the member serves another cluster's keys") { Files = static c => c.Restart?.OtherDatabase() },
        new("database-ahead-of-wal", "the database has applied an entry that the WAL lacks",
            ForgetfulVoter) { Files = static c => c.Restart?.DatabaseAhead() },
        new("commit-ahead-of-wal", "the WAL records the commit of an entry that it lacks",
            ForgottenWrites) { Files = static c => c.Restart?.CommitAhead() },
        new("snapshot-ahead-of-wal", "a snapshot covers an entry that the WAL lacks",
            ForgottenWrites) { Files = static c => c.Restart?.SnapshotAhead() },
        new("damaged-database", "the database is damaged, and no other voter can replace it",
            "the member serves without its keys") { Files = static c => c.DamagedDatabase() },
        new("missing-database", "the database lacks entries that the WAL no longer has",
            "the member serves without those writes") { Files = static c => c.Restart?.MissingDatabase() },
        new("forgotten-force", "--force-new-cluster has stayed set, and the other voters are a quorum",
            "the cluster splits") { Files = static c => c.Restart?.ForgottenForce() },
        new("separate-restore", "an earlier start has found a rival",
            "this member replaces its restarting rival") { Files = static c => c.Restart?.SeparateCluster() },
        new("removed-id", "a removed member is forced to continue",
            "the only member is a removed one") { Files = static c => c.Restart?.RemovedId() },
        new("newer-cluster", "the log sets a cluster version above the emulated one",
            "entries are applied by older rules") { Files = static c => c.Restart?.NewerCluster() },
        new("v2-keys", "there are v2 keys, and the version or --v2-deprecation excludes them",
            "those keys silently become inaccessible") { Files = static c => c.Restart?.V2Keys() },
        new("other-identity", "an empty WAL has other IDs than the flags give",
            "the member is missing from its own cluster") { Files = static c => c.Restart?.OtherIdentity() },
        new("already-bootstrapped", "a peer knows this member as one that has run",
            ForgetfulVoter) { NewCluster = static c => c.AlreadyBootstrappedAsync() },
        new("awaited-as-joiner", "a running cluster has added a member at this address",
            "a second cluster serves there") { NewCluster = static c => c.AwaitedAsJoinerAsync() },
        new("earlier-backup", "the backup location has keys",
            "an empty cluster replaces a lost volume") { NewCluster = static c => c.EarlierBackupAsync() },

        // OtherClusterWait delays the bootstrap instead of refusing it.
        new("other-cluster", "a listed peer has keys or users under another cluster ID, or was just restored",
            "an empty cluster serves beside that peer"),

        // ClusterFormation applies these while it joins a running cluster.
        new("join-member-list", "no peer lists the members that the flags name", "the member joins under a wrong ID"),
        new("join-has-run", "a peer knows this member as one that has run", ForgetfulVoter),
        new("join-unconfirmed", "too few voters confirm that this member is new", ForgetfulVoter),
        new("join-version", "the cluster version excludes the emulated one", "entries are applied by other rules"),
        new("rejoin-refused", "the cluster does not replace the lost ID", "the member waits forever"),
        new("running-original", "another process responds as this member at its peer URL",
            "two processes vote with one ID")
            { BeforePeers = static (m, c) => new RunningOriginalCheck(m).RunAsync(c) },
        new("initial-corruption-check", "the hashes of the other voters contradict this member",
            WrongKeys) { BeforeRaft = static (m, c) => m.CheckCorruptionAsync(c) },

        // These are duties of the running member: LostDataCheck, BootstrapGuard, TakeoverFence and AgreementCheck.
        new("first-start", "a peer knows an initial member whose log has no entry from a leader", ForgetfulVoter),
        new("other-origin", "a peer began empty or from other restored data, and too few began like this member",
            WrongKeys),
        new("stranger", "a cluster that has grown from this single member calls it",
            "an empty cluster serves beside the old one"),
        new("other-bootstrap", "a peer has the same cluster ID, but another first request",
            "Raft merges two different logs"),
        new("takeover-fence", "a peer was given up in a takeover",
            "the lost members form an old quorum with a survivor"),
        new("first-fingerprint", "the other voters have other keys at the same index", WrongKeys),
        new("rival-restore", "a member that was restored alone finds another cluster among its peers",
            "separate clusters serve the same clients")
            { BeforeClients = static (m, c) => FindRivalAsync(m.Environment, c) },
        new("root-password", "a new cluster has no root password, or an existing open one is given one",
            "any client has all permissions, or all clients are locked out")
            { BeforeClients = static (m, _) => Task.FromResult(RootPasswordCheck.FindRefusal(m)) },
    ];

    /// <summary>Runs the guards of the files, and chooses the plan. It is a pure function.</summary>
    public static StartPlan Decide(StartFacts facts)
    {
        try
        {
            var check = new FileCheck(facts);
            return All.Select(guard => guard.Files?.Invoke(check) is { } objection
                    ? StartDecision.After(objection, facts.Options) with { Guard = guard.Name }
                    : null)
                .FirstOrDefault(static plan => plan is not null) ?? StartDecision.Choose(facts, check.Restart);
        }
        catch (Exception e) when (e is BootstrapException or IncompatibleClusterException or InvalidDatabaseException)
        {
            return new StartPlan(StartKind.Refuse, e);
        }
    }

    /// <inheritdoc cref="RunAsync(Func{StartGuard, Task{string}})"/>
    public static Task RunAsync(NewClusterCheck check) => RunAsync(guard => guard.NewCluster?.Invoke(check));

    /// <summary>Runs the guards of one phase.</summary>
    /// <param name="run">Starts the check of a guard, or returns null if it belongs to another phase.</param>
    /// <exception cref="BootstrapException">A guard has objected.</exception>
    public static async Task RunAsync(Func<StartGuard, Task<string?>?> run)
    {
        foreach (StartGuard guard in All)
        {
            if (run(guard) is { } check && await check is { } refusal)
            {
                throw new BootstrapException(refusal) { Guard = guard.Name };
            }
        }
    }

    /// <summary>Logs why a guard has objected. It does nothing without a name.</summary>
    public static void Report(string? name, ILog log)
    {
        if (Array.Find(All, guard => guard.Name == name) is var (_, evidence, harm))
        {
            log.Info("a start guard has objected", [("guard", name), ("evidence", evidence), ("prevents", harm)]);
        }
    }

    private static Task<string?> FindRivalAsync(MemberEnvironment member, CancellationToken cancellation) =>
        new SeparateRestore(member.Files.Markers, member.Options)
            .FindRivalAsync(member.Files, member.Calls, cancellation);
}
