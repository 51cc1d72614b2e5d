using Netcd.Core.Membership;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Members of etcd 3.6 stop for good at a request of the v2 API in the log.</summary>
public sealed class V2BesideNewerTests
{
    private static readonly V2Request Write = new() { Method = V2Request.Put, Path = V2Path.KeysPrefix + "/k", Value = "v", Expiration = 1 };

    [Fact]
    public void Changes_are_refused_by_every_member_that_has_heard_of_one_and_reads_are_not()
    {
        TestCluster cluster = new TestCluster(51, 3).Start();
        Assert.False(Put(cluster, cluster.Members[0]).Failed);
        cluster.Agree();
        ulong newer = cluster.Members[2].Id;
        foreach (TestMember member in cluster.Members.Take(2))
        {
            member.Member!.Releases.Learn(newer, EtcdVersion.Parse("3.6.14"));
            ulong index = member.Member.Raft.CommitIndex;
            V2Result refused = Put(cluster, member);
            Assert.Equal((V2ErrorCode.RaftInternal, EtcdError.V2WriteRefused.Message()), (refused.Error.Code, refused.Error.Cause));
            Assert.Equal(index, member.Member.Raft.CommitIndex);
            Assert.False(cluster.Do(() => member.Member.V2.GetLinearizableAsync(V2Path.KeysPrefix, recursive: true).InStep()).Failed);
        }

        // It went back to 3.5.
        cluster.Members[0].Member!.Releases.Learn(newer, EtcdVersion.Parse("3.5.30"));
        Assert.False(Put(cluster, cluster.Members[0]).Failed);
    }

    [Fact]
    public void Who_is_no_member_does_not_count()
    {
        TestCluster cluster = new TestCluster(52, 1).Start();
        cluster.Members[0].Member!.Releases.Learn(1234, EtcdVersion.Parse("3.7.0"));
        Assert.False(Put(cluster, cluster.Members[0]).Failed);
    }

    private static V2Result Put(TestCluster cluster, TestMember through) => cluster.Do(() => through.Member!.V2.ProposeAsync(Write).InStep());
}
