using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Mvcc;

namespace Netcd.Restoring.Kubernetes;

/// <summary>
/// Recognizes an object that Kubernetes was deleting. Namespaces, pods and objects with finalizers get a deletion
/// timestamp before their key is deleted, so their last value tells the controllers to delete them again.
/// </summary>
internal static class KubernetesDeletion
{
    /// <summary>Returns whether a value is marked for deletion. An encrypted namespace is assumed to be.</summary>
    public static bool IsPending(KeyValue pair) => new KubernetesEnvelope(pair.Value.Span).IsEncrypted
        ? pair.Key.Span.StartsWith("/registry/namespaces/"u8)
        : new KubernetesObject(pair.Value).IsTerminating;
}
