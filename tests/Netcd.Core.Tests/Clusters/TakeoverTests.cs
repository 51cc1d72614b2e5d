using Netcd.Core.Bootstrap;
using Netcd.Core.Watch;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;
using static Netcd.Core.Tests.Watch.WatchFixture;

namespace Netcd.Core.Tests.Clusters;

/// <summary>The simulator's <c>sites</c> profile covers the takeover without loss under load and crashes.</summary>
public sealed class TakeoverTests
{
    private const string Record = "/data/member/takeover";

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

        Assert.Contains(reason, Assert.IsType<BootstrapException>(Fault(_survivors[0])).Message);
        Assert.False(_survivors[0].Disk.FileExists(Record));
        _ids = "";
        TakeOver([.. _cluster.Members]);
        Assert.Equal(members, _cluster.Leader!.Member!.Membership.View.Members.Length);
    }

    [Fact]
    public void Takeover_waits_for_every_survivor()
    {
        Start(members: 4, survivors: 2);
        LoseSite();

        TakeOver([_survivors[0]]);

        Assert.Null(_cluster.Leader);
        Assert.True(_survivors[0].Log.Has("the takeover is waiting for other members"));
        Assert.False(_survivors[0].Disk.FileExists(Record));
    }

    [Theory]
    [InlineData("n2,n3", "not names")]
    [InlineData("abc", "--force-new-cluster")]
    public void Unusable_flags_are_refused_before_anything_is_opened(string ids, string reason)
    {
        TestMember member = (_cluster = new TestCluster(1, 1)).Members[0];
        member.Options = member.Options with { TakeOverFrom = ids, ForceNewCluster = true };

        member.Start();
        Pass(1);

        Assert.Contains(reason, member.StartError!.Message);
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
                Assert.InRange(member.Member!.Store.CurrentRevision - seen, 999_999_990, 1_000_000_010);
                Assert.Equal("first", member.Local("k"));
                using WatchStream watch = member.Member.OpenWatchStream();
                watch.Create(Request("k", start: seen + 1), EtcdError.None);
                _cluster.RunFor(TimeSpan.FromMilliseconds(200));
                Assert.Contains(ReadQueued(watch), static response => response.CompactRevision > 0);
            });
        }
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
                else if (Fault(member) is RepairRestartException)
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
