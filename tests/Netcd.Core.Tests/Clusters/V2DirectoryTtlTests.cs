using Netcd.Core.Replication.Peers;
using Netcd.Core.State.V2;

namespace Netcd.Core.Tests.Clusters;

/// <summary>etcd 3.5 refuses to change the TTL of a directory, so netcd does it only among its own members.</summary>
public sealed class V2DirectoryTtlTests
{
    private static readonly V2Request Create =
        new() { Method = V2Request.Put, Path = V2Path.KeysPrefix + "/dir", Directory = true };

    private static readonly V2Request Update = Create with { PrevExist = true, Expiration = long.MaxValue / 2 };

    [Fact]
    public void A_single_member_changes_the_TTL()
    {
        TestCluster cluster = new TestCluster(61, 1).Start();
        Assert.False(Propose(cluster, Create).Failed);

        Assert.False(Propose(cluster, Update).Failed);
    }

    [Fact]
    public void All_members_change_the_TTL_only_while_all_are_known_to_support_it()
    {
        TestCluster cluster = new TestCluster(62, 3).Start();
        Assert.False(Propose(cluster, Create).Failed);
        Report(cluster, member: 1, isSupported: true);
        Assert.Equal(V2ErrorCode.RaftInternal, Propose(cluster, Update).Error.Code);

        Report(cluster, member: 2, isSupported: true);
        Assert.False(Propose(cluster, Update).Failed);

        Report(cluster, member: 2, isSupported: false);
        Assert.Equal(V2ErrorCode.RaftInternal, Propose(cluster, Update).Error.Code);
        cluster.Agree();
        Assert.Single(cluster.Members.Select(static member => member.Member!.V2.Store.View.Index).Distinct());
    }

    private static void Report(TestCluster cluster, int member, bool isSupported) =>
        cluster.Members[0].Member!.Releases.LearnProgram(
            cluster.Members[member].Id, isSupported ? PeerProgram.Netcd : PeerProgram.Etcd);

    private static V2Result Propose(TestCluster cluster, V2Request request) =>
        cluster.Do(() => cluster.Members[0].Member!.V2.ProposeAsync(request).InStep());
}
