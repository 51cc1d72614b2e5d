using Netcd.Core.Host.Offline;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.State.Mvcc;
using Netcd.Core.Tests.Releases;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Clusters;

/// <summary>The simulator's <c>restores</c> profile combines the ordinary cases, with crashes.</summary>
public sealed class RestoredClusterTests
{
    private readonly HashSet<ulong> _gotRaise = [];
    private TestCluster _cluster = null!;
    private MemoryDisk _saved = null!;

    private TestMember First => _cluster.Members[0];

    private TestMember Last => _cluster.Members[^1];

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public void Each_restore_continues_after_all_earlier_ones(int years)
    {
        Start(3, TimeSpan.FromDays(365 * years));
        MemoryDisk oldest = _saved;
        (long Revision, ulong Term) seen = Write();
        foreach (string file in (string[])["oldest", "oldest", "new", "same", "oldest"])
        {
            _saved = file == "oldest" ? oldest : file == "new" ? Save() : _saved;
            Restore();
            _cluster.Start();

            (long revision, ulong term) = Write();
            Assert.InRange(revision, seen.Revision + 1, 100_000_000_000_000);
            Assert.True(term > seen.Term);
            seen = (revision, term);
        }
    }

    [Theory]
    [InlineData(-50)]
    [InlineData(500)]
    public void With_an_impossible_date_the_revision_still_rises_by_a_billion(int years)
    {
        Start(3);
        Restore();
        _cluster.Start();
        Write();
        _saved = Save();
        long seen = Write().Revision;

        Restore();
        SetDate(TimeSpan.FromDays(365 * years));
        _cluster.Start();

        Assert.InRange(Write().Revision - seen, RevisionClock.Step - 10, RevisionClock.Step + 10);
        Assert.Contains(_cluster.Members, static member => member.Log.Has("date is implausible"));
    }

    [Fact]
    public void Without_a_bump_the_revision_is_kept_and_the_term_still_grows()
    {
        Start(3);
        ulong seen = Write().Term;

        Restore(bump: 0);
        _cluster.Start();

        (long revision, ulong term) = Write();
        Assert.Equal(3, revision);
        Assert.True(term > seen);
    }

    [Theory]
    [InlineData(1000L)]
    [InlineData(RevisionClock.Step)]
    [InlineData(50 * RevisionClock.First)]
    public void An_explicit_bump_is_a_minimum_that_also_passes_earlier_raises(long bump)
    {
        Start(3);
        Restore();
        _cluster.Start();
        long seen = Write().Revision;

        Restore((ulong)bump);
        _cluster.Start();

        Assert.InRange(Write().Revision, Math.Max(seen, 2 + bump) + 1, long.MaxValue);
    }

    [Fact]
    public void A_restored_cluster_has_the_IDs_that_its_flags_give()
    {
        Start(3);
        (ulong, ulong) before = (First.Member!.ClusterId, First.Id);

        Restore();
        _cluster.Start();

        Assert.Equal(before, (First.Member!.ClusterId, First.Id));
    }

    [Fact]
    public void The_raised_revision_has_a_record_and_can_be_compacted()
    {
        Start(3);
        Restore();
        _cluster.Start().Agree();
        long raised = First.Member!.Store.CurrentRevision;

        Assert.Equal(raised, SnapshotStatus.Read(Save(), ClusterSteps.DatabasePath, NullLog.Instance).Revision);
        _cluster.Restart(Last);
        Assert.Single(_cluster.Members.Select(static member => member.Member!.Store.HashKv(0)).Distinct());
        var compaction = new CompactionRequest { Revision = raised };
        Assert.Equal(EtcdError.None, _cluster.ProposeUnchecked(InternalRequestKind.Compaction, compaction));
        Assert.Equal(raised + 1, Write().Revision);
    }

    [Fact]
    public void A_raise_that_the_previous_release_has_logged_keeps_its_effect()
    {
        // Field 1001 holds the revision plus one.
        byte[] checkpoint = [0xc8, 0x3e, 101];
        Start(3);

        _cluster.Do(async () => await First.Member!.Proposer.ProposeAsync(
            InternalRequestKind.LeaseCheckpoint, checkpoint));

        Assert.Equal((100, 100), (First.Member!.Store.CurrentRevision, First.Member.Store.CompactedRevision));
        Assert.Equal(2, SnapshotStatus.Read(Save(), ClusterSteps.DatabasePath, NullLog.Instance).Revision);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_copy_of_etcdutl_backup_is_raised_once(bool isForced)
    {
        Start(1);
        long seen = Write().Revision;
        First.Stop();
        First.Disk = _saved;
        var backup = new BackupOptions { DataDirectory = "/data", BackupDirectory = "/copy", WithV3 = true };
        new DataDirectoryBackup(backup, First.Disk, _cluster.Clock, NullLog.Instance).Run();

        _cluster.Restart(First, First.Options with { DataDirectory = "/copy", ForceNewCluster = isForced });
        long raised = Write().Revision;
        _cluster.Restart(First);

        Assert.InRange(raised, seen + RevisionClock.Step, long.MaxValue);
        Assert.Equal(raised + 1, Write().Revision);
    }

    [Fact]
    public void The_space_alarm_of_a_member_from_before_the_restore_is_cleared()
    {
        Start(1);
        var alarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            Alarm = AlarmType.Nospace,
            MemberID = 7,
        };
        _cluster.ProposeUnchecked(InternalRequestKind.Alarm, alarm);
        _cluster.RunFor(TimeSpan.FromSeconds(30));
        Assert.True(First.Member!.Alarms.AnyActive);
        _saved = Save();

        Restore();
        _cluster.Start().RunFor(TimeSpan.FromSeconds(30));

        Assert.False(First.Member!.Alarms.AnyActive);
    }

    [Fact]
    public void A_cluster_with_a_member_of_etcd_keeps_the_revision_of_the_restore()
    {
        Start(3);
        Restore();
        _cluster.Network.WithoutRaises.UnionWith([First.Url, Last.Url]);
        _cluster.Members[1].Options = _cluster.Members[1].Options with { ElectionTimeout = TimeSpan.FromSeconds(0.5) };

        _cluster.Start();

        Assert.Equal(RevisionClock.Step + 3, Write().Revision);
        Assert.Empty(_gotRaise);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_late_member_gets_a_snapshot_only_if_it_cannot_apply_the_raise(bool isEtcd, bool othersRestart)
    {
        Start(3);
        Restore();
        _cluster.Network.WithoutRaises.UnionWith(isEtcd ? [Last.Url] : []);
        TestMember[] early = [First, _cluster.Members[1]];
        Array.ForEach(early, static member => member.Start());
        _cluster.Run(() => early.All(static member => member.IsAnnounced));
        if (othersRestart)
        {
            Array.ForEach(early, static member => member.Kill());
            Array.ForEach(early, static member => member.Start());
            _cluster.Run(() => early.All(static member => member.IsAnnounced));
        }

        ulong term = Write().Term;
        _cluster.RunFor(TimeSpan.FromSeconds(10));

        _cluster.Restart(Last);

        Assert.Equal(term, Write().Term);
        Assert.Equal((isEtcd, !isEtcd), (_cluster.Network.Snapshots > 0, _gotRaise.Contains(Last.Id)));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void A_forced_member_raises_the_revision_once_if_the_others_were_a_quorum(int members, bool isRaised)
    {
        Start(members);
        (long revision, ulong term) = Write();
        _cluster.Running.ToList().ForEach(static member => member.Stop());

        _cluster.Restart(First, First.Options with { ForceNewCluster = true });
        (long forced, ulong forcedTerm) = Write();
        _cluster.Restart(First);

        Assert.Equal((isRaised, true), (forced > revision + 1, forcedTerm > term));
        Assert.Equal(forced + 1, Write().Revision);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_member_that_is_added_later_knows_of_the_restore(bool isForced, bool isEtcd)
    {
        Start(isForced ? 3 : 1);
        Restore(bump: 0, members: isForced ? 0 : 1);
        _cluster.Restart(First, First.Options with { ForceNewCluster = isForced });
        TestMember added = _cluster.Add("new", options => options with
        {
            IsNewCluster = false,
            InitialCluster = $"n0={First.Url},new=http://new:2380",
        });
        _cluster.Network.WithoutRaises.UnionWith(isEtcd ? [added.Url] : []);

        MemberChanges.Add(_cluster, 0, added.Url, isLearner: true);
        _cluster.Restart(added);

        Write();
        Assert.True(added.Member!.Auth.View.IsRestored);
        Assert.Equal(isForced && !isEtcd, _gotRaise.Contains(added.Id));
    }

    [Fact]
    public void A_restored_sole_voter_does_not_wait_for_an_election_timeout()
    {
        Start(1);
        Restore();
        long started = _cluster.Clock.GetTimestamp();

        _cluster.Restart(First, First.Options with { ElectionTimeout = TimeSpan.FromSeconds(5) });
        Write();

        Assert.InRange(_cluster.Clock.GetElapsedTime(started), TimeSpan.Zero, TimeSpan.FromSeconds(3));
    }

    private void Start(int members, TimeSpan dateOffset = default)
    {
        _cluster = new TestCluster(1, members);
        _cluster.Network.Rewrite = message =>
        {
            _gotRaise.UnionWith(RaiseEntry.FindIn(message.Entries.Span) is null ? [] : [message.To]);
            return message;
        };
        SetDate(dateOffset);
        _cluster.Start();
        Write();
        _saved = Save();
    }

    private void SetDate(TimeSpan offset) => _cluster.Members.ToList().ForEach(m => m.CalendarOffset = offset);

    private (long Revision, ulong Term) Write()
    {
        _cluster.Do(() => First.PutAsync("key", "value"));
        _cluster.Agree();
        return (First.Member!.Store.CurrentRevision, First.Member.Raft.View.Term);
    }

    private MemoryDisk Save()
    {
        _cluster.RunFor(TimeSpan.FromSeconds(2));
        return First.Disk.Clone();
    }

    private void Restore(ulong? bump = null, int members = int.MaxValue) =>
        _cluster.RestoreFrom(_saved, _cluster.Members.Take(members), bump);
}
