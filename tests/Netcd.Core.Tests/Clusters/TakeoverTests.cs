using System.Text;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Watch;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;
using static Netcd.Core.Tests.Watch.WatchFixture;

namespace Netcd.Core.Tests.Clusters;

/// <summary>The simulator's <c>sites</c> profile covers the takeover without loss under load and crashes.</summary>
public sealed class TakeoverTests
{
    private const string Refusal = "/data/member/takeover-refused";

    private TestCluster _cluster = null!;
    private TestMember[] _survivors = [];
    private TestMember[] _lost = [];
    private string _ids = "";

    [Fact]
    public void Most_complete_log_wins_and_revisions_and_leases_continue()
    {
        Start(members: 4, survivors: 2);
        _cluster.Do(() => _lost[0].Member!.Leases.GrantAsync(new LeaseGrantRequest { ID = 1, TTL = 60 }).InStep());
        long revision = WriteWithout(_survivors[1]);
        ulong clusterId = _lost[0].Member!.ClusterId;
        LoseSite();

        TakeOver(_survivors);

        Assert.All(_survivors, member =>
        {
            Assert.Equal("last", _cluster.Do(() => member.GetAsync("k")));
            Assert.Equal((revision, clusterId), (member.Member!.Store.CurrentRevision, member.Member.ClusterId));
            Assert.Equal(2, member.Member.Membership.View.Members.Length);
            Assert.Equal(60, _cluster.Do(() => member.Member.Leases.KeepAliveAsync(1, default).InStep()).Ttl);
        });
    }

    [Fact]
    public void Lost_members_rejoin_and_a_flag_that_stays_starts_no_second_takeover()
    {
        Start(members: 4, survivors: 2);
        LoseSite();
        TakeOver(_survivors);

        Array.ForEach(_lost, member => Restart(member));
        Pass(30);
        Assert.Equal(4, _survivors[0].Member!.Membership.View.Voters().Length);
        Assert.All(_lost, static member => Assert.True(member.Disk.FileExists("/data/removed/member/snap/db")));

        LoseSite();
        TakeOver(_survivors);
        Assert.Null(_cluster.Leader);

        Array.ForEach(_lost, static member => member.Start());
        Pass(10);
        Assert.Equal(EtcdError.None, _cluster.Do(() => _lost[0].PutAsync("k", "v")));
    }

    [Theory]
    [InlineData(4, 2, false, "still responds")]
    [InlineData(3, 2, true, "has a quorum without")]
    [InlineData(3, 1, true, "--take-over-accept-loss")]
    public void Refusal_changes_nothing(int members, int survivors, bool areLostDown, string reason)
    {
        Start(members, survivors);
        if (areLostDown)
        {
            LoseSite();
        }

        TakeOver([_survivors[0]]);

        Assert.Null(Fault(_survivors[0]));
        Assert.Contains(reason, ReasonOf(_survivors[0]));
        Assert.False(_survivors[0].Markers.Has(Marker.Takeover));
        _ids = "";
        TakeOver([.. _cluster.Members]);
        Assert.Equal(members, _cluster.Leader!.Member!.Membership.View.Members.Length);
        Assert.False(_survivors[0].Disk.FileExists(Refusal));
    }

    [Fact]
    public void Refused_takeover_is_tried_again_only_when_the_operator_asks()
    {
        Start(members: 3, survivors: 1);
        TestMember member = _survivors[0];
        Restart(member, acceptsLoss: true);
        Pass(3);
        Assert.Equal(EtcdError.None, _cluster.Do(() => member.PutAsync("k", "after the refusal")));

        LoseSite();
        _ids = _ids.ToLowerInvariant();
        Restart(member, acceptsLoss: true);
        Pass(10);
        Assert.Null(_cluster.Leader);
        Assert.True(member.Member!.NeedsOperator.IsCompleted);

        member.Disk.Delete(Refusal);
        Restart(member, acceptsLoss: true);
        Pass(10);
        Assert.Equal("after the refusal", _cluster.Do(() => member.GetAsync("k")));
    }

    [Fact]
    public void Member_that_has_left_the_old_configuration_returns_to_it_with_the_link()
    {
        Start(members: 4, survivors: 2);
        LoseSite();
        Array.ForEach(_survivors, member => Restart(member));
        _cluster.Run(() => _survivors.Any(static member => member.Markers.Has(Marker.Takeover)));
        TestMember other = _survivors.Single(static member => !member.Markers.Has(Marker.Takeover));
        other.Kill();

        Array.ForEach(_lost, static member => member.Start());
        Pass(5);
        other.Start();
        Pass(10);

        _cluster.Agree();
        Assert.All(_survivors, static member => Assert.False(member.Markers.Has(Marker.Takeover)));
        Assert.All(_lost, static member => Assert.False(member.Disk.DirectoryExists("/data/removed")));
    }

    [Fact]
    public void Flag_does_not_stop_a_new_cluster_that_has_the_same_member_IDs()
    {
        Start(members: 4, survivors: 2, joins: false);

        _cluster = new TestCluster(7, 4, o => o with { TakeOverFrom = _ids }).Start();

        Assert.All(_cluster.Members, static member => Assert.Contains("no data to take over", ReasonOf(member)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Returning_member_says_that_it_has_writes_that_the_winner_lacks(bool joins)
    {
        Start(members: 3, survivors: 1, joins);
        WriteWithout(_survivors);
        WriteWithout(_survivors);
        LoseSite();
        Restart(_survivors[0], acceptsLoss: true);
        Pass(10);

        _lost[0].Start();
        Pass(10);

        Assert.Contains(_lost[0].Log.Texts, static text => text.Contains("committed entries that the members"));
        Assert.DoesNotContain(_lost[0].Log.Texts, static text => text.Contains("you can delete"));
    }

    [Fact]
    public void Stopped_member_leaves_no_task_behind()
    {
        Start(members: 4, survivors: 2);
        LoseSite();
        TakeOver([_survivors[0]]);
        _survivors[1].Kill();

        _survivors[0].Member!.Stop();

        _cluster.RunFor(TimeSpan.FromMinutes(1));
        long steps = _cluster.Schedule.Steps;
        _cluster.RunFor(TimeSpan.FromMinutes(1));
        Assert.Equal(steps + 1, _cluster.Schedule.Steps);
    }

    [Fact]
    public void Takeover_waits_for_every_survivor()
    {
        Start(members: 4, survivors: 2);
        LoseSite();

        TakeOver([_survivors[0]]);

        Assert.Null(_cluster.Leader);
        Assert.True(_survivors[0].Log.Has("the takeover is waiting for other members"));
        Assert.True(_survivors[0].Member!.NeedsOperator.IsCompleted);
        Assert.False(_survivors[0].Markers.Has(Marker.Takeover));
    }

    [Theory]
    [InlineData("n2", "is a name")]
    [InlineData("{0}", "is decimal")]
    [InlineData("{1}", "only part of an ID")]
    [InlineData("{2:x}", "own ID")]
    [InlineData("site-b", "not a hexadecimal member ID")]
    [InlineData("1234567890abcdef", "no member has the ID")]
    [InlineData("{0:x},1234567890abcdef", "no member has the ID 1234567890abcdef")]
    public void Wrong_IDs_are_explained_and_the_member_serves(string format, string reason)
    {
        Start(members: 3, survivors: 2);
        LoseSite();
        _ids = string.Format(null, format, _lost[0].Id, $"{_lost[0].Id:x}"[..8], _survivors[0].Id);

        TakeOver([_survivors[0]]);

        Assert.Contains(reason, ReasonOf(_survivors[0]));
        Assert.Equal(EtcdError.None, _cluster.Do(() => _survivors[0].PutAsync("k", "v")));
    }

    [Fact]
    public void Takeover_and_a_forced_new_cluster_exclude_each_other()
    {
        TestMember member = (_cluster = new TestCluster(1, 1)).Members[0];
        member.Options = member.Options with { TakeOverFrom = "abc", ForceNewCluster = true };

        member.Start();
        Pass(1);

        Assert.Contains("--force-new-cluster", member.StartError!.Message);
    }

    [ExtendedTheory]
    [InlineData(3, 1)]
    [InlineData(5, 2)]
    public void Accepted_loss_skips_revisions_on_all_survivors_despite_a_crash_at_any_point(int members, int survivors)
    {
        bool hasCrashed = true;
        for (int effects = 1; hasCrashed; effects += 3)
        {
            Start(members, survivors);
            long seen = WriteWithout(_survivors);
            LoseSite();
            Array.ForEach(_survivors, member => Restart(member, acceptsLoss: true));

            hasCrashed = Pass(10, crashesAfter: effects);

            Assert.Equal(EtcdError.None, _cluster.Do(() => _survivors[^1].PutAsync("new", "v")));
            _cluster.Agree();
            Assert.All(_survivors, member =>
            {
                Assert.InRange(member.Member!.Store.CurrentRevision, RevisionClock.First, 100 * RevisionClock.First);
                Assert.Equal("first", member.Local("k"));
                using WatchStream watch = member.Member.Watches.Open();
                watch.Create(Request("k", start: seen + 1), EtcdError.None);
                _cluster.RunFor(TimeSpan.FromMilliseconds(200));
                Assert.Contains(ReadQueued(watch), static response => response.CompactRevision > 0);
            });
        }
    }

    [Fact]
    public void Restore_after_an_accepted_loss_bumps_the_raised_revision()
    {
        Start(members: 3, survivors: 1);
        TestMember member = _survivors[0];
        LoseSite();
        Restart(member, acceptsLoss: true);
        Pass(10);
        long raised = member.Member!.Store.CurrentRevision;
        member.Stop();
        var restore = new SnapshotRestoreOptions
        {
            SnapshotPath = "/data/member/snap/db",
            DataDirectory = "/new",
            SkipHashCheck = true,
            BumpRevision = 100,
        };

        new SnapshotRestore(restore, member.Disk, member.Clock, member.Log).Run();

        member.Options = member.Options with { DataDirectory = "/new" };
        member.Start();
        _cluster.Run(() => member.IsAnnounced);
        Assert.InRange(member.Member.Store.CurrentRevision, raised + 100, long.MaxValue);
    }

    [Fact]
    public void Learner_can_take_over_alone()
    {
        Start(members: 2, survivors: 0, joins: false);
        TestMember learner = _cluster.Add(
            "n2",
            static o => o with { IsNewCluster = false, InitialCluster = o.InitialCluster + ",n2=http://n2:2380" });
        Assert.Equal(EtcdError.None, MemberChanges.Add(_cluster, 0, learner.Url, isLearner: true));
        learner.Start();
        Pass(5);
        Assert.True(learner.Member!.Membership.IsLocalLearner);
        LoseSite();

        Restart(learner, acceptsLoss: true);
        Pass(10);

        Assert.Equal(EtcdError.None, _cluster.Do(() => learner.PutAsync("k", "v")));
    }

    private static string ReasonOf(TestMember member) => Encoding.UTF8.GetString(member.Disk.ReadFile(Refusal));

    private static Exception? Fault(TestMember member) =>
        member is { IsRunning: true, Member.Faulted.IsCompleted: true } ? member.Member.Faulted.Result : null;

    private void Start(int members, int survivors, bool joins = true)
    {
        _cluster = new TestCluster(
            7, members, o => o with { AutoJoin = joins, AutoRejoin = joins, AutoPromoteLearners = joins }).Start();
        (_survivors, _lost) = ([.. _cluster.Members.Take(survivors)], [.. _cluster.Members.Skip(survivors)]);
        _ids = string.Join(", ", _lost.Select(static member => $"{member.Id:X}"));
        _cluster.Do(() => _cluster.Leader!.Member!.Transfer.MoveAsync(_lost[0].Id, default));
        _cluster.Do(() => _lost[0].PutAsync("k", "first"));
        Pass(6);
    }

    private long WriteWithout(params TestMember[] lagging)
    {
        Array.ForEach(lagging, member => _cluster.Network.Isolate(member.Url, _cluster.Members.Select(m => m.Url)));
        Assert.Equal(EtcdError.None, _cluster.Do(() => _lost[0].PutAsync("k", "last")));
        return _lost[0].Member!.Store.CurrentRevision;
    }

    private void LoseSite()
    {
        Array.ForEach(_lost, static member => member.Crash());
        _cluster.Network.HealAll();
    }

    private void TakeOver(TestMember[] members)
    {
        Array.ForEach(members, member => Restart(member));
        Pass(10);
    }

    private void Restart(TestMember member, bool acceptsLoss = false)
    {
        member.Kill();
        member.Options = member.Options with { TakeOverFrom = _ids, TakeOverAcceptsLoss = acceptsLoss };
        member.Start();
    }

    /// <summary>Lets time pass, and restarts the members that ask for it, as their host would.</summary>
    /// <returns>Whether a survivor has lost power.</returns>
    private bool Pass(int seconds, int? crashesAfter = null)
    {
        bool hasCrashed = false;
        foreach (TestMember member in crashesAfter is null ? [] : _survivors)
        {
            member.Disk.CrashAtEffect = member.Disk.Effects + crashesAfter!.Value;
        }

        for (int step = 0; step < 10 * seconds; step++)
        {
            foreach (TestMember member in _cluster.Members)
            {
                if (member.Disk.IsOff)
                {
                    hasCrashed = true;
                    member.Crash();
                    member.Start();
                }
                else if (Fault(member) is MemberRestartException)
                {
                    member.Kill();
                    member.Start();
                }

                // Later crashes would no longer test the takeover.
                member.Disk.CrashAtEffect = member.IsAnnounced ? long.MaxValue : member.Disk.CrashAtEffect;
            }

            _cluster.Schedule.TryRun(static () => false, TimeSpan.FromMilliseconds(100));
        }

        return hasCrashed;
    }
}
