using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Drills;

/// <summary>
/// Causes one mishap while a client writes, and recovers with the commands and settings that netcd prints. Only the
/// quick drills run unless <c>NETCD_DRILLS</c> is <c>all</c> or a list of names.
/// </summary>
public sealed class DrillTests
{
    private const string Quick = "lost-disk,deleted-directory";

    private static readonly Dictionary<string, Drill> Table = new()
    {
        ["lost-disk"] = new(MemberDrills.LostDiskAsync),
        ["deleted-directory"] = new(MemberDrills.DeletedDirectoryAsync),
        ["damaged-wal"] = new(MemberDrills.DamagedWalAsync),
        ["damaged-wal-dir"] = new(MemberDrills.DamagedWalAsync, "wal-dir: out/MEMBER/wal"),
        ["interrupted-replacement"] = new(MemberDrills.InterruptedReplacementAsync),
        ["expired-certificate"] = new(MemberDrills.ExpiredCertificateAsync),
        ["quota-file-typo"] = new(MemberDrills.QuotaFileTypoAsync, "quota-file: quotas"),
        ["lost-quorum"] = new(QuorumDrills.LostQuorumAsync) { WritesAt = "a" },
        ["closed-ports"] = new(QuorumDrills.ClosedPortsAsync),
        ["separate-restores"] = new(QuorumDrills.SeparateRestoresAsync) { WritesAt = "a" },
        ["rolled-back-majority"] = new(QuorumDrills.RolledBackMajorityAsync) { WritesAt = "ab" },
        ["two-takeovers"] = new(QuorumDrills.TakeoverAtBothSitesAsync) { Members = "abcd", WritesAt = "ab" },
        ["new-addresses"] = new(IdentityDrills.AllAddressesChangeAsync),
        ["new-address-alone"] = new(IdentityDrills.SingleMemberMovesAsync) { Members = "a", WritesAt = "a" },
        ["new-address"] = new(IdentityDrills.OneAddressChangesAsync),
        ["mistyped-update"] = new(IdentityDrills.MistypedUpdateAsync),
        ["swapped-disks"] = new(IdentityDrills.SwappedDisksAsync) { WritesAt = "a" },
        ["mistyped-add"] = new(IdentityDrills.MistypedAddAsync) { Members = "a", WritesAt = "a" },
        ["date-ahead"] = new(static person => IdentityDrills.WrongDateAsync(person, "+3y", "The date of c is wrong")),
        ["date-behind"] = new(static person => IdentityDrills.WrongDateAsync(person, "-3y", "date is probably wrong")),
        ["full-of-history"] =
            new(StorageDrills.HistoryWithRetentionAsync, StorageDrills.SmallQuota, "auto-compaction-size"),
        ["full-without-retention"] = new(
            StorageDrills.HistoryWithoutRetentionAsync,
            StorageDrills.SmallQuota, "auto-compaction-size", "auto-compaction-retention"),
        ["full-of-keys"] = new(StorageDrills.KeysAsync, StorageDrills.SmallQuota, "auto-compaction-size"),
        ["unwritable-backup"] = new(StorageDrills.UnwritableBackupAsync),
    };

    public static TheoryData<string> Chosen => (Environment.GetEnvironmentVariable("NETCD_DRILLS") ?? Quick) switch
    {
        "all" => [.. Table.Keys],
        var names => [.. names.Split(',')],
    };

    [ExtendedTheory]
    [MemberData(nameof(Chosen))]
    public async Task Following_the_advice_restores_a_healthy_cluster(string mishap)
    {
        Drill drill = Table[mishap];
        await using var cluster = new DrillCluster(drill.Members);
        try
        {
            await cluster.CreateAsync(drill.Settings);
            await using var writer = new DrillWriter(cluster.OptionsOf("app", drill.WritesAt));
            await writer.ExpectAsync(succeeds: true);
            var person = new Operator(cluster, writer);
            await drill.RunAsync(person);
            await person.VerifyAsync();
        }
        catch (Exception e)
        {
            throw new InvalidOperationException($"{e.Message}\n{cluster.Transcript}", e);
        }
    }

    private sealed record Drill(Func<Operator, Task> RunAsync, params string[] Settings)
    {
        public string Members { get; init; } = "abc";

        /// <summary>The members that the application uses. After a split, it is on the side that is kept.</summary>
        public string WritesAt { get; init; } = "abc";
    }
}
