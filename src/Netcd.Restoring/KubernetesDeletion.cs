using System.Text.Json;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Mvcc;

namespace Netcd.Restoring;

/// <summary>
/// Recognizes an object that Kubernetes was deleting. Namespaces, pods and objects with finalizers get a deletion
/// timestamp before their key is deleted, so their last value tells the controllers to delete them again.
/// </summary>
internal static class KubernetesDeletion
{
    private const int ObjectField = 2;
    private const int MetadataField = 1;
    private const int DeletionTimestampField = 9;

    /// <summary>Returns whether a value is marked for deletion. An encrypted namespace is assumed to be.</summary>
    public static bool IsPending(KeyValue pair)
    {
        ReadOnlySpan<byte> value = pair.Value.Span;
        if (value.StartsWith("k8s\0"u8))
        {
            return !Field(Field(Field(value[4..], ObjectField), MetadataField), DeletionTimestampField).IsEmpty;
        }

        return value.StartsWith("k8s:enc:"u8)
            ? pair.Key.Span.StartsWith("/registry/namespaces/"u8)
            : value.StartsWith("{"u8) && value.IndexOf("\"deletionTimestamp\""u8) > 0 && IsPendingInJson(pair);
    }

    private static bool IsPendingInJson(KeyValue pair)
    {
        try
        {
            using var json = JsonDocument.Parse(pair.Value.Memory);
            return json.RootElement.TryGetProperty("metadata", out JsonElement metadata)
                && metadata.ValueKind == JsonValueKind.Object
                && metadata.TryGetProperty("deletionTimestamp", out JsonElement time)
                && time.ValueKind == JsonValueKind.String;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> message, int number)
    {
        for (var reader = new ProtoReader(message); reader.Next(); reader.Skip())
        {
            if (reader.Field == number)
            {
                return reader.Bytes();
            }
        }

        return [];
    }
}
