using Netcd.Core.Tests.Releases;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Core.Tests.Clusters;

/// <summary>A single server is scaled to three members, of which the new ones are set to bootstrap.</summary>
public sealed class OtherClusterTests
{
    private const string Three = "n0=http://n0:2380,n1=http://n1:2380,n2=http://n2:2380";

    private readonly TestCluster _cluster = new TestCluster(1, 1).Start();
    private readonly TestMember[] _added;

    public OtherClusterTests() => _added = [Add("n1"), Add("n2")];

    private TestMember First => _cluster.Members[0];

    [Theory]
    [InlineData("key", false)]
    [InlineData("user", false)]
    [InlineData("key", true)]
    public void New_members_wait_while_a_listed_peer_has_data(string data, bool isEtcd)
    {
        _cluster.Network.WithoutDataReport.UnionWith(isEtcd ? [First.Url] : []);
        if (data == "key")
        {
            _cluster.Do(() => First.PutAsync("key", "value"));
        }
        else
        {
            var user = new AuthUserAddRequest { Name = "app", Options = new() { NoPassword = true } };
            _cluster.ProposeUnchecked(InternalRequestKind.AuthUserAdd, user);
        }

        StartAdded(seconds: 100);

        Assert.All(_added, static member => Assert.False(member.IsAnnounced));
        Assert.True(_added[0].Log.Has("etcdctl member add n1"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_empty_peer_of_another_cluster_is_no_obstacle(bool isEtcd)
    {
        _cluster.Network.WithoutDataReport.UnionWith(isEtcd ? [First.Url] : []);

        StartAdded(seconds: 15);

        Assert.All(_added, static member => Assert.True(member.IsAnnounced));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_restart_ends_the_wait(bool waitersRestart)
    {
        _cluster.Do(() => First.PutAsync("key", "value"));
        StartAdded(seconds: 100);

        First.Kill();
        if (waitersRestart)
        {
            Array.ForEach(_added, static member => member.Kill());
            StartAdded(seconds: 0);
        }

        _cluster.RunFor(TimeSpan.FromSeconds(30));
        First.Start();
        _cluster.RunFor(TimeSpan.FromSeconds(100));

        Assert.All(_added, static member => Assert.False(member.IsAnnounced));
    }

    [Theory]
    [InlineData(false, 60)]
    [InlineData(true, 15)]
    public void They_bootstrap_once_that_peer_is_gone_or_empty(bool isReplaced, int seconds)
    {
        _cluster.Do(() => First.PutAsync("key", "value"));
        StartAdded(seconds: 20);
        Assert.All(_added, static member => Assert.False(member.IsAnnounced));

        First.Kill();
        if (isReplaced)
        {
            (First.Disk, First.Options) = (new MemoryDisk(), First.Options with { InitialCluster = Three });
            First.Start();
        }

        _cluster.RunFor(TimeSpan.FromSeconds(seconds));

        Assert.All(_added, static member => Assert.True(member.IsAnnounced));
        Assert.Equal(isReplaced, First.IsRunning && First.IsAnnounced);
    }

    [Fact]
    public void A_waiting_member_notices_that_it_was_added_and_can_join()
    {
        _cluster.Do(() => First.PutAsync("key", "value"));
        StartAdded(seconds: 5);
        TestMember added = _added[0];

        MemberChanges.Add(_cluster, 0, added.Url, isLearner: true);
        _cluster.RunFor(TimeSpan.FromSeconds(20));
        Assert.Contains("--initial-cluster-state=existing", added.StartError?.Message);
        added.Kill();
        string both = $"n0={First.Url},n1={added.Url}";
        _cluster.Restart(added, added.Options with { IsNewCluster = false, InitialCluster = both });

        Assert.Equal("value", added.Local("key"));
    }

    [Fact]
    public void A_waiting_member_whose_address_is_in_the_other_cluster_advises_its_replacement()
    {
        TestCluster cluster = new TestCluster(1, 3).Start();
        cluster.Do(() => cluster.Members[0].PutAsync("key", "value"));
        TestMember lost = cluster.Members[2];
        lost.Kill();

        (lost.Disk, lost.Options) = (new MemoryDisk(), lost.Options with { InitialClusterToken = "earlier" });
        lost.Start();
        cluster.RunFor(TimeSpan.FromSeconds(5));

        Assert.True(lost.Log.Has("etcdctl member replace n2"));
    }

    private TestMember Add(string name) => _cluster.Add(name, static o => o with { InitialCluster = Three });

    private void StartAdded(int seconds)
    {
        Array.ForEach(_added, static member => member.Start());
        _cluster.RunFor(TimeSpan.FromSeconds(seconds));
    }
}
