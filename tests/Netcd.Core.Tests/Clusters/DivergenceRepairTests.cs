using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Backend;
using Netcd.Core.Tests.Releases;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Clusters;

/// <summary>A member whose keys differ keeps its database as of the verdict, and repairs itself if it may.</summary>
public sealed class DivergenceRepairTests
{
    private const string Kept = "/data/divergent";

    private readonly TestCluster _cluster = new TestCluster(62, 3).Start();
    private readonly TestMember _wrong;

    public DivergenceRepairTests()
    {
        _cluster.Network.SendsDigests = true;
        Put("right");
        Pass(10);

        // Some steps propose at the first member, which must therefore keep running.
        _wrong = _cluster.Members.Last(member => member != _cluster.Leader);
    }

    private MemberStatus? Status => _wrong.Member?.State.Status;

    [Fact]
    public void A_member_that_a_majority_contradicts_repairs_itself_and_keeps_its_database()
    {
        Spoil("only here");
        Pass(20);

        Assert.Equal((MemberStatus.Serving, "right"), (Status, _wrong.Local("k")));
        Assert.Equal(["only here"], KeptValues());
        Assert.All(_cluster.Members, static member => Assert.Empty(member.Member!.Agreement.Differences));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_repair_exports_only_the_keys_that_differed_at_the_verdict(bool isCompacted)
    {
        Assert.Equal(EtcdError.None, _cluster.Do(() => _cluster.Leader!.PutAsync("grant", "yes")));
        _cluster.Agree();
        Spoil("only here");
        WaitForVerdict();
        _wrong.Crash();
        Assert.Equal(EtcdError.None, _cluster.Do(() => _cluster.Leader!.PutAsync("grant", "revoked")));
        if (isCompacted)
        {
            OverwriteAndCompact();
        }

        _wrong.Start();
        Pass(30);

        // After a compaction, the revoked value cannot be told from one that only this member had.
        const string Export = Kept + "/only-in-db.1.jsonl";
        Assert.Equal((MemberStatus.Serving, !isCompacted), (Status, _wrong.Disk.FileExists(Export)));
        Assert.True(isCompacted || System.Text.Encoding.UTF8.GetString(_wrong.Disk.ReadFile(Export)).Split('\n')
            is [_, """{"key":"k","value":"only here"}""", _, ""]);
    }

    [Fact]
    public void A_member_with_a_role_that_the_others_lack_repairs_itself()
    {
        _wrong.Stop();
        using (var database = BoltDatabase.Open(_wrong.Disk, "/data/member/snap/db", new(), NullLog.Instance))
        using (WriteTransaction write = database.BeginWrite())
        {
            var role = new Protocol.Auth.Role { Name = ByteString.CopyFromUtf8("revoked") };
            write.GetOrCreateBucket(BucketNames.Of(BucketId.AuthRoles)).Put(role.Name.Span, role.ToByteArray());
            write.Commit();
        }

        _wrong.Start();
        Pass(20);

        Assert.Equal(MemberStatus.Serving, Status);
        Assert.Null(_wrong.Member!.Backend.Get(BucketId.AuthRoles, "revoked"u8));
    }

    [Fact]
    public void Crashes_and_compactions_during_the_repair_leave_the_database_as_of_the_verdict()
    {
        Spoil("only here");
        WaitForVerdict();
        _wrong.Crash();
        OverwriteAndCompact();
        for (int crashes = 0; crashes < 2; crashes++)
        {
            _wrong.Start();
            _cluster.Run(() => _wrong.Member is not null);
            Assert.Equal(MemberRefusals.Divergent, _wrong.Member!.Fitness.Service.Refusal);
            Assert.True(_wrong.Member.IsRepairing);
            _wrong.Crash();
        }

        _wrong.Start();
        Pass(30);

        Assert.Equal((MemberStatus.Serving, "later"), (Status, _wrong.Local("k")));
        Assert.Equal(["only here"], KeptValues());
    }

    [Fact]
    public void A_crash_as_soon_as_the_verdict_is_stored_leaves_the_database_as_of_the_verdict()
    {
        Spoil("only here");
        _cluster.Schedule.Run(() => _wrong.Markers.Has(Marker.Divergent), TimeSpan.FromSeconds(10));
        _wrong.Crash();
        OverwriteAndCompact();
        _wrong.Start();
        Pass(30);

        Assert.Equal((MemberStatus.Serving, "later"), (Status, _wrong.Local("k")));
        Assert.Equal(["only here"], KeptValues());
    }

    [Fact]
    public void The_initial_corruption_check_lets_a_member_start_that_is_being_repaired()
    {
        Spoil("only here");
        WaitForVerdict();
        _wrong.Stop();
        _wrong.ChecksAtStart = true;
        _wrong.Start();
        _cluster.Run(() => _wrong.Member is not null);

        Assert.True(_wrong.Member!.IsRepairing);
        Assert.Null(_wrong.DifferenceAtStart);
        Assert.False(_wrong.Log.Has("starting initial corruption check"));
    }

    [Fact]
    public void The_initial_corruption_check_hands_an_outvoted_member_to_the_repair()
    {
        _wrong.ChecksAtStart = true;
        Spoil("only here");
        WaitForVerdict();
        Assert.Null(_wrong.DifferenceAtStart);
        Pass(20);

        Assert.Equal((MemberStatus.Serving, "right"), (Status, _wrong.Local("k")));
        Assert.Equal(["only here"], KeptValues());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_initial_corruption_check_lets_a_correct_member_restart_beside_a_divergent_one(bool isAlone)
    {
        Spoil("first");
        Pass(20);
        Spoil("second");
        Pass(20);
        TestMember[] correct = [.. _cluster.Members.Where(member => member != _wrong)];
        Array.ForEach(isAlone ? correct : correct[..1], static member => member.Stop());
        correct[0].ChecksAtStart = true;
        correct[0].Start();
        _cluster.Run(() => correct[0].Member is not null);

        Assert.Null(correct[0].DifferenceAtStart);
        Assert.False(correct[0].Log.Has("checking passed"));
    }

    [Fact]
    public void The_initial_corruption_check_refuses_a_member_that_the_only_other_one_contradicts()
    {
        _cluster.Members.First(member => member != _wrong && member != _cluster.Leader).Stop();
        _wrong.ChecksAtStart = true;
        Spoil("only here");
        _cluster.Run(() => _wrong.Member is not null);

        Assert.Contains("found data inconsistency", _wrong.DifferenceAtStart);
    }

    [Fact]
    public void The_initial_corruption_check_does_not_pass_without_a_response()
    {
        _cluster.Members.ToList().ForEach(static member => member.Stop());
        _wrong.ChecksAtStart = true;
        _wrong.Start();
        _cluster.Run(() => _wrong.Member is not null);

        Assert.True(_wrong.Log.Has("could not compare") && !_wrong.Log.Has("checking passed"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_that_waits_for_room_takes_snapshots_and_is_repaired_later(bool isCanceled)
    {
        _wrong.Options = _wrong.Options with { SnapshotCount = 5 };
        Spoil("only here");
        WaitForVerdict();
        _wrong.Disk.Capacity = 1L << 40;
        _wrong.Disk.Capacity -= _wrong.Disk.FreeBytes("/")!.Value - (4 << 20);
        Pass(5);
        ulong before = _wrong.Member!.SnapshotIndex;
        Enumerable.Range(0, 20).ToList().ForEach(i => Put($"later {i}"));
        Pass(2);
        Assert.True(_wrong.Member!.IsRepairing && _wrong.Member.SnapshotIndex > before + 10);

        // The old database can no longer be brought up to date, so the repair must continue despite the flag.
        _wrong.Crash();
        _wrong.Disk.Capacity = long.MaxValue;
        _wrong.Options = _wrong.Options with { OnlyReportsDivergence = isCanceled };
        _wrong.Start();
        Pass(30);

        Assert.Equal((MemberStatus.Serving, "later 19"), (Status, _wrong.Local("k")));
        Assert.Equal(["only here"], KeptValues());
    }

    [Fact]
    public void The_flag_ends_a_repair_that_has_begun()
    {
        Spoil("only here");
        WaitForVerdict();
        _wrong.Stop();
        _wrong.Options = _wrong.Options with { OnlyReportsDivergence = true };
        _wrong.Start();
        Pass(20);

        Assert.Equal((MemberStatus.Serving, "only here"), (Status, _wrong.Local("k")));
        Assert.Empty(KeptValues());
    }

    [Fact]
    public void A_member_that_differs_again_within_a_day_stays_out_and_keeps_a_copy()
    {
        Spoil("first");
        Pass(20);
        Spoil("second");
        Pass(20);
        Assert.Equal((MemberStatus.Divergent, "second"), (Status, _wrong.Local("k")));

        AgeLastRepair();
        _cluster.Restart(_wrong);
        Pass(20);
        Assert.Equal(MemberStatus.Divergent, Status);

        OverwriteAndCompact();
        Assert.Equal(["first", "second"], KeptValues().Order());
    }

    [Fact]
    public void A_member_that_differs_again_on_a_later_day_repairs_itself_again()
    {
        Spoil("first");
        Pass(20);
        AgeLastRepair();
        Spoil("second");
        Pass(20);

        Assert.Equal((MemberStatus.Serving, "right"), (Status, _wrong.Local("k")));
        Assert.Equal(["first", "second"], KeptValues().Order());
    }

    [Fact]
    public void A_member_that_refuses_without_a_majority_keeps_a_copy_and_is_not_repaired()
    {
        _cluster.Members.First(member => member != _wrong && member != _cluster.Leader).Stop();
        Spoil("only here");
        Pass(20);
        Assert.Equal((MemberStatus.Divergent, "only here"), (Status, _wrong.Local("k")));

        OverwriteAndCompact();
        Assert.Equal(["only here"], KeptValues());
    }

    private void Put(string value)
    {
        _cluster.Run(() => _cluster.Leader is not null);
        Assert.Equal(EtcdError.None, _cluster.Do(() => _cluster.Leader!.PutAsync("k", value)));
    }

    private void Spoil(string value)
    {
        _wrong.Stop();
        _wrong.RewriteValue("k", value);
        _wrong.Start();
    }

    private void WaitForVerdict() =>
        _cluster.Schedule.Run(() => _wrong.Member?.Faulted.IsCompleted == true, TimeSpan.FromSeconds(10));

    private void OverwriteAndCompact()
    {
        Put("later");
        var compaction = new CompactionRequest { Revision = _cluster.Leader!.Member!.Store.CurrentRevision };
        _cluster.ProposeUnchecked(InternalRequestKind.Compaction, compaction);
        _cluster.RunFor(TimeSpan.FromSeconds(10));
    }

    private void AgeLastRepair()
    {
        var file = new MarkerFile(_wrong.Disk, "/data", "divergence-repair");
        string[] lines = file.Read()!;
        file.Write([$"{DateTimeOffset.Parse(lines[0]).AddHours(-25):O}", .. lines[1..]]);
    }

    /// <summary>Returns the newest value in each kept database.</summary>
    private string[] KeptValues() =>
    [
        .. _wrong.Disk.List(Kept).Where(static name => name.StartsWith("db", StringComparison.Ordinal)).Select(name =>
        {
            using var database =
                BoltDatabase.Open(_wrong.Disk, $"{Kept}/{name}", new() { ReadOnly = true }, NullLog.Instance);
            using ReadTransaction read = database.BeginRead();
            return Protocol.Mvcc.KeyValue.Parser.ParseFrom(new BoltReader(read).Last(BucketId.Key)!.Value.Value)
                .Value.ToStringUtf8();
        }),
    ];

    private void Pass(int seconds) => _cluster.RunWithRestarts(TimeSpan.FromSeconds(seconds));
}
