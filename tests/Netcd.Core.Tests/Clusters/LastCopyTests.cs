using Netcd.Core.Bootstrap;
using Netcd.Core.Host.Offline;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;

namespace Netcd.Core.Tests.Clusters;

/// <summary>The simulator's <c>last-copy</c> profile combines these mishaps.</summary>
public sealed class LastCopyTests
{
    private TestCluster _cluster = null!;

    private TestMember First => _cluster.Members[0];

    private TestMember Last => _cluster.Members[^1];

    [Fact]
    public void Ordinary_removals_leave_only_one_directory()
    {
        Start();
        for (int removal = 0; removal < 3; removal++)
        {
            Put($"k{removal}");
            RemoveAndRejoin();
        }

        Assert.Equal(["member", "removed"], Last.Disk.List("/data"));
        Assert.True(Last.Log.Has("you can delete it"));
    }

    [Theory]
    [InlineData("key", "has compacted the history")]
    [InlineData("key at a reused revision", "lacks its write at revision 2")]
    [InlineData("key in the WAL", "its WAL ends with requests")]
    [InlineData("role", "users or roles differ")]
    public void Writes_that_a_forced_cluster_lacks_survive_further_removals(string write, string reason)
    {
        Start(commitsLate: write == "key in the WAL");
        First.Kill();
        Pass(5);
        if (write == "role")
        {
            Propose(InternalRequestKind.AuthRoleAdd, new AuthRoleAddRequest { Name = "r" });
        }
        else
        {
            Put("only here");
        }

        Pass(write == "key in the WAL" ? 0 : 5);
        KillAll();
        First.Options = First.Options with { ForceNewCluster = true, KeepsRevisions = write.Contains("reused") };
        First.Start();
        Pass(5);
        Put("other");
        Put("other");

        Last.Start();
        Rejoin();
        Assert.True(Last.Log.Has(reason) && !Last.Log.Has("can delete"), Last.Log.ToString());

        RemoveAndRejoin();
        Assert.Equal(["member", "removed", "removed.1"], Last.Disk.List("/data"));
    }

    [Theory]
    [InlineData(10_000)]
    [InlineData(5)]
    public void Recovery_refuses_directories_that_contradict_each_other(int snapshotCount)
    {
        Start(snapshotCount: snapshotCount);
        MemoryDisk[] images = [First.Disk.Clone(), _cluster.Members[1].Disk.Clone()];
        Put("only here");
        Pass(5);
        KillAll();
        foreach ((TestMember member, MemoryDisk image) in _cluster.Members.Zip(images))
        {
            member.Disk = image;
            member.Start();
        }

        Pass(5);
        Enumerable.Range(0, 20).ToList().ForEach(i => Put($"other{i}"));
        KillAll();

        Assert.Contains("contradict", Assert.Throws<OfflineException>(() => Recover([.. _cluster.Members])).Message);
    }

    [Fact]
    public void Recovery_of_one_of_two_sites_is_not_complete()
    {
        Start(members: 4);
        KillAll();

        Assert.False(Recover(First, Last).IsComplete);
    }

    [Fact]
    public void Recovery_names_the_data_that_a_repair_has_moved_aside()
    {
        Start();
        KillAll();
        new SetAsideData(Last.Disk, "/data", Last.Log).MoveDamaged("/data/member");

        ClusterRecovery recovery = Recover([.. _cluster.Members]);

        Assert.False(recovery.IsComplete);
        Assert.Contains("/data/damaged/member.1/snap/db", Assert.Single(recovery.Doubts));
    }

    [Fact]
    public void An_export_from_a_crashed_member_names_the_command_that_includes_its_WAL()
    {
        Start(members: 1, commitsLate: true);
        Assert.Null(AdjacentWal.FindWarning(First.Disk.Clone(), "/data/member/snap/db"));
        Put("only in the WAL");
        KillAll();

        Assert.Contains(
            "etcdutl snapshot restore /data/member/snap/db",
            AdjacentWal.FindWarning(First.Disk, "/data/member/snap/db"));
    }

    [Fact]
    public void Members_roles_and_alarms_are_committed_promptly()
    {
        Start();
        Action[] changes =
        [
            () => MemberChanges.Add(_cluster, 0, "http://new:2380", isLearner: true),
            () => Propose(InternalRequestKind.AuthRoleAdd, new AuthRoleAddRequest { Name = "r" }),
            () => Propose(
                InternalRequestKind.Alarm,
                new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Nospace }),
        ];
        Assert.All(changes, change =>
        {
            ulong before = Last.Member!.Backend.ConsistentIndex;
            change();
            Pass(0.1);
            Assert.True(Last.Member.Backend.DurableIndex > before);
        });
    }

    [Fact]
    public void A_new_WAL_leaves_unrelated_files_in_its_directory()
    {
        _cluster = new TestCluster(1, 1, static o => o with { WalDirectory = "/home" });
        string[] directories = ["/home", "/home.tmp"];
        Array.ForEach(directories, First.Disk.CreateDirectory);
        Array.ForEach(directories, directory => First.Disk.WriteFile(directory + "/notes", "text"u8));

        _cluster.Start();
        Put("k");
        First.Crash();
        _cluster.Start();

        Assert.Equal("v", First.Local("k"));
        Assert.All(directories, directory => Assert.True(First.Disk.FileExists(directory + "/notes")));
    }

    [Fact]
    public void A_separate_WAL_is_moved_aside_with_its_member()
    {
        _cluster = new TestCluster(1, 1, static o => o with { WalDirectory = "/wal" }).Start();
        First.Stop();

        new SetAsideData(First.Disk, "/data", First.Log).MoveMember("/wal");

        Assert.False(WriteAheadLog.Exists(First.Disk, "/wal"));
        Assert.Equal("", Survivor.Read(First.Disk, "/data/removed").Problem);
    }

    private static ClusterRecovery Recover(params TestMember[] members) =>
        new([.. members.Select(static member => Survivor.Read(member.Disk, "/data"))]);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_negative_retention_compacts_nothing(bool byRevision)
    {
        _cluster = new TestCluster(3, 1, o => o with
        {
            AutoCompactByRevision = byRevision,
            AutoCompactionPeriod = TimeSpan.FromHours(-1),
            AutoCompactionRevisions = -1,
        }).Start();
        Pass(10);
        Put("a");
        Put("b");
        for (int minute = 0; minute < 7; minute++)
        {
            Pass(60);
        }

        Assert.InRange(First.Member!.Store.CompactedRevision, -1, 0);
    }

    private void Start(int members = 3, int snapshotCount = 10_000, bool commitsLate = false)
    {
        _cluster = new TestCluster(3, members, o => o with
        {
            AutoJoin = true,
            AutoRejoin = true,
            AutoPromoteLearners = true,
            CommitsSettingsAtOnce = true,
            SnapshotCount = (ulong)snapshotCount,
            BackendBatchInterval = commitsLate ? TimeSpan.FromSeconds(4) : o.BackendBatchInterval,
        }).Start();
        Pass(10);
    }

    private void RemoveAndRejoin()
    {
        Assert.Equal(EtcdError.None, MemberChanges.Remove(_cluster, Last.Id));
        Rejoin();
    }

    private void Rejoin()
    {
        _cluster.Run(() => Last.Member is { Removed.IsCompleted: true });
        Last.Stop();
        Last.Start();
        Pass(20);
        Assert.True(Last.IsAnnounced);
    }

    private void KillAll()
    {
        Pass(0.5);
        _cluster.Running.ToList().ForEach(static member => member.Kill());
    }

    private void Put(string key) =>
        Assert.Equal(EtcdError.None, _cluster.Do(() => _cluster.Leader!.PutAsync(key, "v")));

    private void Propose(InternalRequestKind kind, Google.Protobuf.IMessage request) => Assert.Equal(
        EtcdError.None,
        _cluster.Do(async () => await _cluster.Leader!.Member!.Proposer.ProposeAsync(kind, request)).Error);

    private void Pass(double seconds) => _cluster.RunFor(TimeSpan.FromSeconds(seconds));
}
