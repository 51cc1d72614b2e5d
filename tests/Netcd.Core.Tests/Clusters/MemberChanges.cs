using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Asks a member of a test cluster for changes of the membership, and waits for the result.</summary>
internal static class MemberChanges
{
    public static EtcdError Add(TestCluster cluster, int through, string url, bool isLearner) =>
        cluster.Do(async () => (await cluster.Members[through].Member!.Members.ProposeAdditionAsync([url], isLearner, out _)).Error);

    public static EtcdError Remove(TestCluster cluster, ulong id) =>
        cluster.Do(async () => (await cluster.Leader!.Member!.Members.ProposeRemovalAsync(id)).Error);

    public static EtcdError Promote(TestCluster cluster, TestMember through, ulong id) =>
        cluster.Do(async () => (await through.Member!.Members.PromoteAsync(default, new() { ID = id }, default)).Error);
}
