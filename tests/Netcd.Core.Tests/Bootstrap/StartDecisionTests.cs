using System.Text;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.State.Membership;
using Netcd.Core.Tests.WholeMember;
using Netcd.Raft;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Bootstrap;

/// <summary>Each row of the table of plans, decided from facts alone.</summary>
public sealed class StartDecisionTests
{
    private static readonly MemberOptions Options = new()
    {
        Name = "a",
        DataDirectory = "/data",
        InitialCluster = "a=http://a:2380,b=http://b:2380",
        PeerUrls = ["http://a:2380"],
        ClientUrls = [],
    };

    private static readonly FormedCluster New = ClusterFormation.Describe(Options);
    private static readonly FormedCluster Running = New with { SelfId = 7, Remotes = New.Members };
    private static readonly LostDataVerdict Lost = new(New.Identity, HasActed: false, []);
    private static readonly StartFacts Empty = For(Options);
    private static readonly StartFacts Used = Empty with { Log = LogOf(New.Identity, 1, 1, 2) };
    private static readonly StartFacts Added = Empty with { Log = LogOf(Running.Identity) };
    private static readonly StartFacts BadWal = Empty with { LogDamage = new(WalFailure.CrcMismatch, "crc") };
    private static readonly StartFacts BadDatabase = Used with { DatabaseDamage = new("page") };
    private static readonly MemberOptions Existing = Options with { IsNewCluster = false };
    private static readonly MemberOptions Rejoining = Options with { AutoRejoin = true };
    private static readonly MemberOptions Joining = Options with { AutoJoin = true };
    private static readonly MemberOptions Forced = Options with { ForceNewCluster = true };

    /// <summary>The plan's name, then a question mark if it asks the peers, or a part of its refusal.</summary>
    private static readonly Dictionary<string, StartFacts[]> Rows = new()
    {
        ["set-aside-removed"] = [For(Joining) with { Removal = Lost }],
        ["discard-unused"] = [Empty with { Log = LogOf(New.Identity, 1, 1), LostData = Lost }],
        ["install-database"] = [Empty with { HasReplacement = true }],
        ["set-aside-damaged"] = [BadWal with { Options = Rejoining }, Applied(9) with { Options = Rejoining }],
        ["rejoin?"] = [For(Rejoining), Added with { Options = Joining }],
        ["abandon-id"] = [Added with { Options = Joining, Cluster = Running with { SelfId = 8 } }],
        ["bootstrap?"] = [Empty],
        ["bootstrap"] = [For(Rejoining) with { Cluster = New }, Empty with { Log = LogOf(New.Identity) }],
        ["import-legacy"] = [Empty with { Cluster = New, HasLegacyKeys = true }],
        ["join?"] = [For(Existing)],
        ["join"] = [For(Existing) with { Cluster = Running }, Added with { Options = Joining, Cluster = Running }],
        ["resume-join"] = [Added with { Options = Existing }, Added with { Options = Rejoining }],
        ["repair"] = [BadDatabase, Used with { Repair = new("page", RepairStep.Check) }],
        ["force-new-cluster"] = [Used with { Options = Forced, LostData = Lost with { HasActed = true } }],
        ["take-over"] = [Used with { Takeover = new([9], TakeoverStage.Won) }],
        ["rebuild"] = [Used with { Log = Used.Log! with { IsRewound = true } }],
        ["restart"] = [Applied(3), Used with { LostData = Lost, Takeover = new([9], TakeoverStage.Fenced) }],
        ["refuse:exclude each other"] = [For(Forced with { TakeOverFrom = "9" })],
        ["refuse:was removed"] = [For(Joining with { WalDirectory = "/wal" }) with { Removal = Lost }],
        ["refuse:no write-ahead log"] = [Applied(3) with { Log = null }, Empty with { NewestSnapshotName = 3 }],
        ["refuse:already been bootstrapped"] =
            [Empty with { LostData = Lost }, Used with { LostData = Lost with { HasActed = true } }],
        ["refuse:is damaged"] = [BadWal, BadWal with { Options = Rejoining with { WalDirectory = "/wal" } }],
        ["refuse:entries were lost"] = [Applied(9)],
        ["refuse:restore a backup"] = [BadDatabase with { Options = Forced }],
        ["refuse:original flags"] = [Added],
        ["refuse:has term 5"] = [Used with { Database = Applied(3).Database with { AppliedTerm = 5 } }],
    };

    public static TheoryData<string> Names => [.. Rows.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_facts_lead_to_their_plan(string row) => Assert.All(Rows[row].Select(StartGuards.Decide), plan =>
    {
        Assert.Equal(row.Split(':')[0], plan.Name + (plan.AsksPeers ? "?" : ""));
        Assert.Contains(row.Split(':').ElementAtOrDefault(1) ?? "", plan.Cause?.Message ?? "");
    });

    [Fact]
    public void Every_plan_has_a_row() =>
        Assert.Empty(Enum.GetValues<StartKind>()
            .Except(Rows.Values.Select(static f => StartGuards.Decide(f[0]).Kind)));

    [Theory]
    [InlineData("staging", 10, 20, "unknown members")]
    [InlineData("staging", 50, 20, "unknown members")]
    [InlineData("staging", 90, 20, "unknown members")]
    [InlineData("staging", 30, 1000, "unknown members")]
    [InlineData("production", 10, 20, "newest key")]
    public void The_database_of_another_cluster_is_refused(string token, int keys, ulong snapshotCount, string evidence)
    {
        SimMember own = Write("production", "own", 55);
        own.Disk.WriteFile(Options.DatabasePath, Write(token, "foreign", keys).Disk.ReadFile(Options.DatabasePath));
        DirectoryImage before = DirectoryImage.Of(own.Disk, "/data");

        Assert.Contains(evidence, Assert.Throws<BootstrapException>(() => own.Start()).Message);
        Assert.Empty(before.DifferenceTo(DirectoryImage.Of(own.Disk, "/data")));

        SimMember Write(string cluster, string prefix, int count)
        {
            var member = new SimMember(
                1,
                o => o with { InitialClusterToken = cluster, SnapshotCount = snapshotCount, WalSegmentBytes = 9000 });
            member.Start();
            foreach (int key in Enumerable.Range(0, count))
            {
                Task put = member.Begin(() => member.PutAsync(prefix + key, "v"));
                member.Run(() => put.IsCompleted);
            }

            member.Stop();
            return member;
        }
    }

    [Theory]
    [InlineData("3.4.0", "restart")]
    [InlineData("3.5.0", "refuse")]
    public void The_term_of_a_database_counts_only_if_no_etcd_3_4_can_have_written_it(string version, string plan)
    {
        var disk = new MemoryDisk();
        disk.CreateDirectory("/data");
        using (BoltDatabase database = BoltDatabase.Open(disk, "/data/db", new BoltOptions(), NullLog.Instance))
        {
            using WriteTransaction write = database.BeginWrite();
            WriteBucket meta = write.GetOrCreateBucket("meta"u8);
            meta.Put("consistent_index"u8, [0, 0, 0, 0, 0, 0, 0, 3]);
            meta.Put("term"u8, [0, 0, 0, 0, 0, 0, 0, 5]);
            write.GetOrCreateBucket("cluster"u8).Put("clusterVersion"u8, Encoding.ASCII.GetBytes(version));
            write.Commit();
        }

        StoredDatabase stored = StoredDatabase.Read(disk, "/data/db", NullLog.Instance);

        Assert.Equal(plan, StartGuards.Decide(Used with { Database = stored }).Name);
    }

    private static StartFacts For(MemberOptions options) => new(options, new Markers(new MemoryDisk(), "/data"));

    private static StartFacts Applied(ulong index) =>
        Used with { Database = StoredDatabase.Blank with { AppliedIndex = index } };

    /// <summary>Returns a log with an entry for each term, in which those of term 1 add the initial members.</summary>
    private static InspectedLog LogOf(WalMetadata owner, params ulong[] terms)
    {
        var disk = new MemoryDisk();
        disk.CreateDirectory("/data/member");
        var settings = new WalOptions { Clock = TimeProvider.System, SegmentBytes = 4096 };
        using WriteAheadLog wal = WriteAheadLog.Create(disk, Options.WalPath, owner, settings, NullLog.Instance);
        foreach ((int i, ulong term) in terms.Index())
        {
            byte[] data = term == 1 ? RaftCodec.Encode(MembershipChange.Add(New.Members[i]).ToConfChange(0)) : [];
            wal.Append((int)(term == 1 ? EntryType.ConfChange : EntryType.Normal), term, (ulong)i + 1, data);
            wal.AppendState(new WalHardState(term, 0, (ulong)i + 1));
        }

        wal.Flush(sync: true);
        return new StartInspection(Options, disk, TimeProvider.System, NullLog.Instance).Run().Log!;
    }
}
