using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Netcd.Primitives.Protobuf;

namespace Netcd.Restoring.Kubernetes;

/// <summary>
/// Compares what users have put into objects. It ignores the status and the metadata that Kubernetes maintains, which
/// change without a mishap, and which the controllers bring up to date after a restore.
/// </summary>
internal static class ObjectContent
{
    private const int MetadataField = 1, StatusField = 3, LabelsField = 11, AnnotationsField = 12, FinalizersField = 14;

    private static readonly string[] ControllerAnnotations =
        ["deployment.kubernetes.io/", "pv.kubernetes.io/", "deprecated.daemonset.template.generation"];

    /// <summary>Returns a hash that is equal for objects with equal content, even if their UIDs differ.</summary>
    public static string HashOf(ByteString value, string resource)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var content = new KubernetesObject(value);
        var envelope = new KubernetesEnvelope(value.Span);
        if (envelope.IsProtobuf)
        {
            AddMessage(hash, envelope.Content, BuiltInResource.In(resource)?.HasStatus == true);
        }
        else if (!content.IsReadable || !TryAddJson(hash, value))
        {
            hash.AppendData(value.Span);
        }

        string owners = string.Join(' ', content.Owners.Select(static owner => $"{owner.Kind}/{owner.Name}"));
        hash.AppendData(Encoding.UTF8.GetBytes($"{owners} {content.IsTerminating}"));
        return Convert.ToBase64String(hash.GetHashAndReset());
    }

    private static bool IsOfController(string annotation) =>
        ControllerAnnotations.Any(prefix => annotation.StartsWith(prefix, StringComparison.Ordinal));

    private static void AddMessage(IncrementalHash hash, ReadOnlySpan<byte> message, bool hasStatus)
    {
        int start = 0;
        for (var reader = new ProtoReader(message); reader.Next(); start = reader.Position)
        {
            reader.Skip();
            if (reader.Field != MetadataField && !(hasStatus && reader.Field == StatusField))
            {
                hash.AppendData(message[start..reader.Position]);
            }
        }

        ReadOnlySpan<byte> metadata = ProtoReader.BytesIn(message, MetadataField);
        start = 0;
        for (var reader = new ProtoReader(metadata); reader.Next(); start = reader.Position)
        {
            if (reader.Field is not (LabelsField or AnnotationsField or FinalizersField))
            {
                reader.Skip();
            }
            else if (reader.Bytes() is var entry && !(reader.Field == AnnotationsField
                && IsOfController(Encoding.UTF8.GetString(ProtoReader.BytesIn(entry, 1)))))
            {
                hash.AppendData(metadata[start..reader.Position]);
            }
        }
    }

    private static bool TryAddJson(IncrementalHash hash, ByteString value)
    {
        try
        {
            using var json = JsonDocument.Parse(value.Memory, new() { MaxDepth = 10_000 });
            JsonElement metadata = json.RootElement.GetProperty("metadata");
            IEnumerable<JsonProperty> fields =
            [
                .. json.RootElement.EnumerateObject()
                    .Where(static field => field.Name is not ("apiVersion" or "metadata" or "status")),
                .. metadata.EnumerateObject().Where(static field => field.Name is "labels" or "finalizers"),
                .. metadata.TryGetProperty("annotations", out JsonElement annotations)
                    ? annotations.EnumerateObject().Where(static field => !IsOfController(field.Name))
                    : [],
            ];
            hash.AppendData(Encoding.UTF8.GetBytes(string.Join(',', fields)));
            return true;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return false;
        }
    }
}
