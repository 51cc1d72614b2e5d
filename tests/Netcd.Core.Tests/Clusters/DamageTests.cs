using System.Text;
using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host.Offline;
using Netcd.Core.Replication.Requests;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Storage;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Clusters;

/// <summary>What members do about damaged files. The simulator's `damage` profile covers the random cases.</summary>
public sealed class DamageTests
{
    private const string Database = "/data/member/snap/db";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_single_member_serves_what_is_intact_and_names_the_rest(bool restarts)
    {
        TestCluster cluster = Filled(1, static o => o with { BackupArguments = "s3://bucket" });
        TestMember member = cluster.Members[0];
        Assert.Equal(EtcdError.None, Range(cluster, member, "balance"));
        if (restarts)
        {
            member.Stop();
        }

        DamageBalance(member);
        if (restarts)
        {
            member.Start();
            cluster.Run(() => member.IsAnnounced);
        }

        cluster.RunFor(Second);

        Assert.Equal(EtcdError.Corrupt, Range(cluster, member, "balance"));
        Assert.Equal(EtcdError.Corrupt, cluster.Do(() => member.PutAsync("balance", "0")));
        Assert.Equal(EtcdError.None, Range(cluster, member, "k30"));
        Assert.Equal(EtcdError.None, cluster.Do(() => member.PutAsync("k30", "new")));
        cluster.Run(() => member.Log.Has("etcdutl restore s3://bucket --data-dir NEW"));
        string report = member.Log.Texts.Single(static line => line.Contains("affected-keys"));
        Assert.Contains("\"balance\"", report);
        Assert.DoesNotContain("\"k30\"", report);
        Assert.NotNull(member.Member!.Fitness.Damage);
    }

    [Fact]
    public void A_single_member_that_cannot_tell_what_is_affected_refuses_to_start()
    {
        TestCluster cluster = Filled(1);
        TestMember member = cluster.Members[0];
        member.Crash();
        DamageBalance(member);

        member.Start();
        cluster.Run(() => member.StartError is not null);

        Assert.Contains("etcdutl snapshot restore", Assert.IsType<InvalidDatabaseException>(member.StartError).Message);
    }

    [Fact]
    public void Offline_tools_report_damage_instead_of_copying_it()
    {
        TestCluster cluster = Filled(1);
        TestMember member = cluster.Members[0];
        member.Stop();
        DamageBalance(member);

        Assert.Contains(
            DirectoryReport.Read(member.Disk, "/data", "", NullLog.Instance).Problems,
            static problem => problem.Contains("does not match its checksum"));
        Assert.Throws<OfflineException>(() => OfflineDefragmentation.Run(member.Disk, "/data", NullLog.Instance));
    }

    [Fact]
    public void A_damaged_leader_hands_over_and_keeps_its_ID_and_its_damaged_file()
    {
        TestCluster cluster = Filled(3, static o => o with { ScrubInterval = Second });
        TestMember damaged = cluster.Leader!;
        ulong id = damaged.Id;
        DamageBalance(damaged);

        RestartWhenAsked(cluster, damaged, () => Assert.False(damaged.Member!.Raft.View.IsLeader));
        RestartWhenAsked(cluster, damaged, () => Assert.True(damaged.Member!.IsRepairing));
        cluster.Run(() => damaged.IsAnnounced);

        Assert.Equal((id, "amount=1"), (damaged.Id, damaged.Local("balance")));
        Assert.True(damaged.Disk.ReadFile("/data/damaged/db.1").AsSpan().IndexOf("amount=9"u8) > 0);
        cluster.Agree();
    }

    [Fact]
    public void A_running_member_replaces_a_damaged_WAL()
    {
        TestCluster cluster = Filled(1, static o => o with { ScrubInterval = Second });
        TestMember member = cluster.Members[0];
        string segment = "/data/member/wal/" + member.Disk.List("/data/member/wal").First(static n => n.Length > 30);
        member.Disk.Corrupt(segment, member.Disk.ReadFile(segment).AsSpan().IndexOf("amount="u8));

        cluster.Run(() => member.Disk.FileExists(segment + ".broken"));
        member.Crash();
        member.Start();
        cluster.Run(() => member.IsAnnounced);

        Assert.Equal("amount=1", member.Local("balance"));
    }

    [Theory]
    [InlineData("wal", 0, 10_000, true)]
    [InlineData("wal", 1, 10_000, true)]
    [InlineData("wal", 1, 30, true)]
    [InlineData("snap", 0, 30, true)]
    [InlineData("wal", 0, 30, false)]
    public void A_running_member_replaces_a_deleted_file_if_a_restart_needs_it(
        string kind, int position, ulong snapshotCount, bool isNeeded)
    {
        TestCluster cluster = Filled(1, o => o with
        {
            ScrubInterval = TimeSpan.Zero,
            WalSegmentBytes = 4000,
            SnapshotCount = snapshotCount,
            MaxWals = 0,
        });
        TestMember member = cluster.Members[0];
        string directory = "/data/member/" + kind;
        cluster.RunFor(6 * Second);

        string[] names = [.. member.Disk.List(directory).Where(n => n.EndsWith(kind, StringComparison.Ordinal))];
        member.Disk.Delete($"{directory}/{names[position]}");
        cluster.RunFor(7 * Second);

        Assert.Equal(isNeeded, member.Log.Has("replaced the damaged files"));
        member.Crash();
        member.Start();
        cluster.Run(() => member.IsAnnounced);
        Assert.Equal("amount=1", member.Local("balance"));
    }

    [Fact]
    public void A_deleted_file_is_replaced_once_while_a_long_scrub_runs()
    {
        TestCluster cluster = Filled(
            1, static o => o with { ScrubInterval = Second, ScrubRate = 1500, WalSegmentBytes = 4000, MaxWals = 0 });
        TestMember member = cluster.Members[0];
        cluster.RunFor(6 * Second);

        member.Disk.Delete("/data/member/wal/0000000000000000-0000000000000000.wal");
        cluster.RunFor(7 * Second);

        Assert.True(member.Log.Has("replaced the damaged files"));
        Assert.False(member.Log.Has("scrubbed the data directory"));
        cluster.Run(() => member.Log.Has("scrubbed the data directory"));
        Assert.Single(member.Log.Texts, static line => line.Contains("replaced the damaged files"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_with_other_keys_is_named_without_an_alarm(bool compacts)
    {
        TestCluster cluster = Filled(3, o => o with { ScrubInterval = compacts ? TimeSpan.Zero : o.ScrubInterval });
        TestMember wrong = cluster.Members.First(member => member != cluster.Leader);
        wrong.Stop();
        wrong.RewriteValue("balance", "amount=9");
        wrong.Options = wrong.Options with { RepairsDatabase = false };
        wrong.Start();
        cluster.Run(() => wrong.IsAnnounced);
        if (compacts)
        {
            byte[] request = new CompactionRequest { Revision = 10 }.ToByteArray();
            cluster.Do(async () => await cluster.Leader!.Member!.Kv.CompactAsync(request));
        }

        cluster.RunFor(60 * Second);
        cluster.RunFor(65 * Second);

        Assert.All(cluster.Members, member =>
        {
            Assert.True(member.Log.Has($"divergent-member-ids={wrong.Id:x}"), member.Log.ToString());
            Assert.Empty(member.Member!.Maintenance.Alarms);
            Assert.Equal(member == wrong, member.Member.Fitness.Divergence is not null);
        });
    }

    private static TestCluster Filled(int size, Func<MemberOptions, MemberOptions>? configure = null)
    {
        TestCluster cluster = new TestCluster(51, size, configure).Start();
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync("balance", "amount=1")));
        for (int i = 0; i < 40; i++)
        {
            Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync($"k{i}", new string('v', 500))));
        }

        cluster.RunFor(Second);
        return cluster;
    }

    private static void DamageBalance(TestMember member)
    {
        byte[] file = member.Disk.ReadFile(Database);
        for (int at = 0; file.AsSpan(at).IndexOf("amount=1"u8) is >= 0 and var next; at += next + 1)
        {
            member.Disk.Corrupt(Database, at + next + 7, 8);
        }
    }

    private static void RestartWhenAsked(TestCluster cluster, TestMember member, Action? check = null)
    {
        cluster.Schedule.Run(() => member.Member?.Faulted.IsCompleted == true, 60 * Second);
        Assert.IsType<MemberRestartException>(member.Member!.Faulted.Result);
        check?.Invoke();
        member.Stop();
        member.Start();
    }

    internal static EtcdError Range(TestCluster cluster, TestMember member, string key) => cluster.Do(async () =>
    {
        var request = new RangeRequest { Key = ByteString.CopyFrom(key, Encoding.UTF8) };
        ApplyResult result = await member.Member!.Kv.RangeAsync(default, new(request.ToByteArray()));
        result.Body?.Dispose();
        return result.Error;
    });
}
