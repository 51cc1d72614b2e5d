using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Answers;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Diagnosis.Checks;

/// <summary>What the doctor finds in the keys of a Kubernetes below <c>/registry/</c>. No value is fetched.</summary>
internal static class KubernetesChecks
{
    private const int ManyEvents = 10_000;

    /// <summary>Returns the findings, or none if there is no Kubernetes.</summary>
    /// <exception cref="RpcException">The keys cannot be read.</exception>
    public static async Task<RiskAnswer[]> FindAsync(KvClient kv) =>
        [.. (await Task.WhenAll(EventsAsync(kv), SecretsAsync(kv))).OfType<RiskAnswer>()];

    private static async Task<RiskAnswer?> EventsAsync(KvClient kv)
    {
        long events = (await FirstKeyAsync(kv, "/registry/events/")).Count;
        return events >= ManyEvents && (await FirstKeyAsync(kv, "/registry/")).Count is var all && events > all / 2
            ? new(
                Severity.Warning,
                "Most Kubernetes keys are events",
                $"{events} of {all} keys are under /registry/events/. Find their cause, shorten kube-apiserver's "
                + "--event-ttl, or move them to another cluster with --etcd-servers-overrides.",
                "kubectl events --all-namespaces --types=Warning")
            : null;
    }

    private static async Task<RiskAnswer?> SecretsAsync(KvClient kv)
    {
        if ((await FirstKeyAsync(kv, "/registry/secrets/")).Kvs is not [var secret])
        {
            return null;
        }

        // Encrypted objects begin with "k8s:enc:", plain ones with "k8s" and a zero byte.
        var isPlain = new Compare { Key = secret.Key, Target = Compare.Types.CompareTarget.Value, Result = Compare.Types.CompareResult.Less, Value = ByteString.CopyFromUtf8("k8s:enc:") };
        return (await kv.TxnAsync(new TxnRequest { Compare = { isPlain } })).Succeeded
            ? new(
                Severity.Info,
                "Kubernetes stores secrets unencrypted",
                $"{secret.Key.ToStringUtf8()} can be read from any disk or snapshot. Start kube-apiserver with "
                + "--encryption-provider-config. Then run this command, which rewrites every Secret in the cluster "
                + "of your current kubectl context.",
                "kubectl get secrets --all-namespaces -o json | kubectl replace -f -")
            : null;
    }

    private static Task<RangeResponse> FirstKeyAsync(KvClient kv, EtcdBytes prefix) =>
        kv.GetAsync(new RangeRequest { Key = prefix, RangeEnd = KeyRange.Prefix(prefix).End, Limit = 1, KeysOnly = true, Serializable = true });
}
