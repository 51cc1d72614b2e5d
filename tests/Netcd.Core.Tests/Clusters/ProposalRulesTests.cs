using Google.Protobuf;
using Netcd.Core.Replication.Proposals;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

public sealed class ProposalRulesTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Added_rule_rejects_a_put_and_a_nested_transaction_on_a_healthy_member(bool readsReplicatedState)
    {
        TestCluster cluster = new TestCluster(1, 3).Start();
        TestMember member = cluster.Members[0];
        ProposalRules rules = member.Member!.Proposer.Rules;
        rules.All = rules.All.Add(new ProposalRule(RefuseForbiddenKey, readsReplicatedState));

        Assert.Equal(EtcdError.PermissionDenied, cluster.Do(() => member.PutAsync("forbidden", "v")));
        Assert.Equal(EtcdError.PermissionDenied, cluster.Do(() => PutInNestedTxnAsync(member, "forbidden")));
        Assert.Equal(EtcdError.None, cluster.Do(() => member.PutAsync("allowed", "v")));
        Assert.Equal(EtcdError.None, cluster.Do(() => PutInNestedTxnAsync(member, "allowed")));
        Assert.Null(cluster.Do(() => member.GetAsync("forbidden")));
    }

    private static EtcdError RefuseForbiddenKey(ProposalRequest request) =>
        request.Body.IndexOf("forbidden"u8) >= 0 ? EtcdError.PermissionDenied : EtcdError.None;

    private static async Task<EtcdError> PutInNestedTxnAsync(TestMember member, string key)
    {
        var put = new RequestOp { RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8(key) } };
        var txn = new TxnRequest { Success = { new RequestOp { RequestTxn = new TxnRequest { Success = { put } } } } };
        return (await member.Member!.Kv.TxnAsync(default, new(txn.ToByteArray()))).Error;
    }
}
