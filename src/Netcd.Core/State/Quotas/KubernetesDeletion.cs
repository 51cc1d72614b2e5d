using Netcd.Core.State.Mvcc;

namespace Netcd.Core.State.Quotas;

/// <summary>
/// Recognizes the updates with which Kubernetes deletes an object. Its API server first adds a deletion timestamp to a
/// pod or an object with finalizers, and controllers then update its status, so the value grows before it is removed.
/// </summary>
internal static class KubernetesDeletion
{
    private const int MaxGrowth = 4 << 10;
    private const int MaxEncryptedGrowth = 512;
    private const int ObjectField = 2;
    private const int MetadataField = 1;
    private const int DeletionTimestampField = 9;

    /// <summary>Returns whether a value that makes an existing key larger may be such an update.</summary>
    public static bool MayBePartOf(ReadOnlySpan<byte> value, int growth)
    {
        if (value.StartsWith("k8s:enc:"u8))
        {
            return growth <= MaxEncryptedGrowth;
        }

        if (!value.StartsWith("k8s\0"u8))
        {
            // Custom resources are stored as JSON or CBOR, which both spell out the names of fields.
            return growth <= MaxGrowth && value.IndexOf("deletionTimestamp"u8) >= 0;
        }

        ReadOnlySpan<byte> metadata = RevisionReads.Field(RevisionReads.Field(value[4..], ObjectField), MetadataField);
        return growth <= MaxGrowth && !RevisionReads.Field(metadata, DeletionTimestampField).IsEmpty;
    }
}
