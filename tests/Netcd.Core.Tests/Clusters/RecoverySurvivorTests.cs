using Netcd.Core.Host.Offline;
using Netcd.Core.Replication.Peers;
using Netcd.Protocol.Errors;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Which data directories <c>etcdutl recover</c> trusts.</summary>
public sealed class RecoverySurvivorTests
{
    private readonly TestCluster _cluster = new TestCluster(51, 3).Start();

    [Fact]
    public void Member_that_restarted_on_an_empty_disk_counts_as_missing()
    {
        _cluster.Agree();
        StopAll();
        Assert.True(Recover(_cluster.Members[1], _cluster.Members[2]).IsComplete);
        TestMember wiped = _cluster.Members[1];
        wiped.Disk = new();
        wiped.Start();
        _cluster.RunFor(TimeSpan.FromSeconds(2));
        wiped.Stop();

        Assert.False(Recover(wiped, _cluster.Members[2]).IsComplete);
    }

    [Fact]
    public void Only_a_majority_is_complete_if_no_database_has_stored_the_bootstrap()
    {
        _cluster.Agree();
        StopAll();
        foreach (TestMember member in _cluster.Members)
        {
            member.Disk.Delete("/data/member/snap/db");
            BoltDatabase.Open(member.Disk, "/data/member/snap/db", new BoltOptions(), NullLog.Instance).Dispose();
        }

        Assert.All(_cluster.Members, member =>
        {
            Assert.True(Recover([.. _cluster.Members.Where(other => other != member)]).IsComplete);
            Assert.False(Recover(member).IsComplete);
        });
    }

    [Fact]
    public void Removed_member_is_not_chosen_even_if_its_log_is_longer()
    {
        _cluster.RunFor(PeerConnections.HealthyAfter);
        TestMember[] followers = [.. _cluster.Members.Where(member => member != _cluster.Leader)];
        (TestMember behind, TestMember removed) = (followers[0], followers[1]);
        _cluster.Agree();
        behind.Stop();
        MemoryDisk earlier = behind.Disk.Clone();
        behind.Start();
        _cluster.RunFor(2 * PeerConnections.HealthyAfter);
        Assert.Equal(EtcdError.None, MemberChanges.Remove(_cluster, removed.Id));
        _cluster.Run(() => removed.Member!.Removed.IsCompleted);
        StopAll();
        behind.Disk = earlier;

        ClusterRecovery recovery = Recover(removed, behind);
        Assert.Equal(behind.Id, recovery.Best.Identity.NodeId);
        Assert.Contains("was removed", recovery.Survivors[0].Problem, StringComparison.Ordinal);
        Assert.False(recovery.IsComplete);
    }

    [Fact]
    public void Directories_of_two_bootstraps_are_refused()
    {
        _cluster.Agree();
        StopAll();
        TestMember[] wiped = [.. _cluster.Members.Skip(1)];
        foreach (TestMember member in wiped)
        {
            member.Disk = new();
            member.Start();
        }

        _cluster.Run(() => wiped.All(static member => member.IsAnnounced));
        StopAll();

        OfflineException error = Assert.Throws<OfflineException>(() => Recover([.. _cluster.Members]));
        Assert.Contains("bootstrapped separately", error.Message, StringComparison.Ordinal);
    }

    private static ClusterRecovery Recover(params TestMember[] members) =>
        new([.. members.Select(static member => Survivor.Read(member.Disk, "/data"))]);

    private void StopAll() => _cluster.Running.ToList().ForEach(static member => member.Stop());
}
