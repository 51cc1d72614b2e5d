using Netcd.Primitives.Protobuf;

namespace Netcd.Core.State.Quotas;

/// <summary>
/// Recognizes the updates with which Kubernetes deletes an object. Its API server first adds a deletion timestamp to a
/// pod or an object with finalizers, and controllers then update its status, so the value grows before it is removed.
/// </summary>
internal static class KubernetesDeletion
{
    private const int MaxGrowth = 4 << 10;
    private const int MaxEncryptedGrowth = 512;

    /// <summary>Returns whether a value that makes an existing key larger may be such an update.</summary>
    public static bool MayBePartOf(ReadOnlySpan<byte> value, int growth)
    {
        // Custom resources are stored as JSON or CBOR, which both spell out the names of fields.
        var envelope = new KubernetesEnvelope(value);
        return envelope.IsEncrypted ? growth <= MaxEncryptedGrowth
            : growth <= MaxGrowth
                && (envelope.IsProtobuf ? envelope.IsTerminating : value.IndexOf("deletionTimestamp"u8) >= 0);
    }
}
