using Netcd.Core.Host.Offline;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Releases;

/// <summary>The empty record that a restore with a bumped revision adds. The hashes were recorded from etcd.</summary>
public sealed class BumpedRevisionTests
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    private readonly TestCluster _cluster =
        new TestCluster(1, 2, static o => o with { CorruptCheckInterval = TimeSpan.FromSeconds(1) }).Settle();

    public BumpedRevisionTests()
    {
        foreach (char key in "aabc")
        {
            _cluster.Do(() => First.PutAsync($"{key}", "b"));
        }

        // Beside etcd, the bump is the whole raise.
        _cluster.Network.WithoutRaises.UnionWith([First.Url, Second.Url]);
        _cluster.Restore(bump: 1000);
        _cluster.Settle().RunFor(Pause);
    }

    private TestMember First => _cluster.Members[0];

    private TestMember Second => _cluster.Members[1];

    [Fact]
    public void Record_is_hashed_after_a_compaction_and_a_restart()
    {
        Assert.Equal(82209862U, HashOf(First));
        _cluster.Do(() => First.PutAsync("x", "y"));
        _cluster.Do(() => First.PutAsync("x", "y"));
        _cluster.ProposeUnchecked(InternalRequestKind.Compaction, new CompactionRequest { Revision = 1006 });
        _cluster.RunFor(Pause);
        _cluster.Restart(First);
        Assert.All(_cluster.Members, static member => Assert.Equal(1667604307U, HashOf(member)));
    }

    [Fact]
    public void Members_that_are_restored_from_a_snapshot_file_elect_a_leader()
    {
        _cluster.Restore(bump: 1000, asFile: true);
        _cluster.Settle();
        _cluster.Do(() => First.PutAsync("x", "y"));
        _cluster.Agree();
        Assert.All(_cluster.Members, static member => Assert.Equal(2006, member.Member!.Store.AppliedRevision));
    }

    [Fact]
    public void Second_restore_has_the_same_hash_before_and_after_its_compaction()
    {
        _cluster.Restore(bump: 1000);
        uint before = HistoryHash.Read(First.Disk, ClusterSteps.DatabasePath, 0, NullLog.Instance).Hash;
        _cluster.Settle().RunFor(Pause);
        Assert.Equal(before, HashOf(First));
    }

    [Fact]
    public void Data_from_which_netcd_0_4_removed_the_record_on_one_member_raises_no_alarm()
    {
        _cluster.Restart(First, First.Options with { CorruptCheckInterval = TimeSpan.Zero });
        _cluster.Restart(Second, Second.Options with { CorruptCheckInterval = TimeSpan.Zero });
        Second.Member!.Store.RemoveEmptyRecord();
        _cluster.Do(() => First.PutAsync("x", "y"));
        _cluster.RunFor(Pause);
        Assert.NotEqual(HashOf(First), HashOf(Second));

        First.Options = First.Options with { CorruptCheckInterval = TimeSpan.FromSeconds(1) };
        Second.Options = Second.Options with { CorruptCheckInterval = TimeSpan.FromSeconds(1) };
        _cluster.RestartAsLegacy();
        _cluster.RunFor(Pause);
        Assert.Equal(HashOf(First), HashOf(Second));

        _cluster.Schedule.Add(TimeSpan.Zero, () => First.Member!.Releases.LearnProgram(Second.Id, PeerProgram.Netcd));
        _cluster.RunFor(Pause);
        Assert.Equal(HashOf(First), HashOf(Second));
        Assert.False(First.Member!.Store.OmitsEmptyRecord);

        _cluster.Agree();
        Assert.False(First.Member!.Alarms.AnyActive);
    }

    private static uint HashOf(TestMember member) =>
        ((HashKVResponse)member.Member!.Maintenance.HashKv(default, new HashKVRequest()).Response!).Hash;
}
