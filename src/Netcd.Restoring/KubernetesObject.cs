using System.Globalization;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Netcd.Primitives.Protobuf;
using Step = (string Name, int Number);

namespace Netcd.Restoring;

/// <summary>Reads the fields that a restore depends on from a Kubernetes object in protobuf or JSON.</summary>
internal readonly struct KubernetesObject(ByteString value)
{
    private static readonly Step Metadata = ("metadata", 1);
    private static readonly Step Spec = ("spec", 2);

    // A time is a string in JSON, and a message in protobuf.
    private static readonly Step Seconds = ("", 1);

    /// <summary>Whether the fields can be read. If not, as in an encrypted value, they all seem unset.</summary>
    public bool IsReadable => Envelope.IsProtobuf || value.Span.StartsWith("{"u8);

    public string? Uid => Find(Metadata, ("uid", 5)).FirstOrDefault();

    public List<string> OwnerUids => Find(Metadata, ("ownerReferences", 13), ("uid", 4));

    public bool IsTerminating => Find(Metadata, ("deletionTimestamp", 9), Seconds).Count > 0;

    /// <summary>The volume that a PersistentVolumeClaim is bound to, or null.</summary>
    public string? VolumeName => Find(Spec, ("volumeName", 3)).FirstOrDefault();

    /// <summary>Describes the addresses and node ports of a Service, which no other Service may have.</summary>
    public IEnumerable<string> Allocations =>
        Find(Spec, ("clusterIP", 3)).Union(Find(Spec, ("clusterIPs", 18))).Where(static address => address != "None")
            .Select(static address => $"address {address}")
            .Concat(Find(Spec, ("ports", 1), ("nodePort", 5)).Union(Find(Spec, ("healthCheckNodePort", 12)))
                .Where(static port => port != "0").Select(static port => $"node port {port}"));

    private KubernetesEnvelope Envelope => new(value.Span);

    /// <summary>Returns whether a Lease was not renewed in time.</summary>
    public bool HasExpired(DateTimeOffset now)
    {
        if (Find(Spec, ("renewTime", 4), Seconds) is not [var renewal]
            || !int.TryParse(Find(Spec, ("leaseDurationSeconds", 2)).FirstOrDefault(), out int duration))
        {
            return false;
        }

        long limit = now.ToUnixTimeSeconds() - duration;
        return long.TryParse(renewal, out long seconds)
            ? seconds < limit
            : DateTimeOffset.TryParse(renewal, CultureInfo.InvariantCulture, out var time)
                && time.ToUnixTimeSeconds() < limit;
    }

    private static void Collect(ReadOnlySpan<byte> message, ReadOnlySpan<Step> path, List<string> found)
    {
        for (var reader = new ProtoReader(message); reader.Next();)
        {
            if (reader.Field != path[0].Number)
            {
                reader.Skip();
            }
            else if (path.Length > 1)
            {
                Collect(reader.Bytes(), path[1..], found);
            }
            else
            {
                found.Add(reader.Wire == ProtoReader.WireType.Varint
                    ? reader.Int64().ToString(CultureInfo.InvariantCulture)
                    : Encoding.UTF8.GetString(reader.Bytes()));
            }
        }
    }

    private static IEnumerable<JsonElement> Children(JsonElement parent, string name) =>
        name.Length == 0 ? [parent]
        : parent.ValueKind != JsonValueKind.Object || !parent.TryGetProperty(name, out JsonElement child) ? []
        : child.ValueKind == JsonValueKind.Array ? child.EnumerateArray()
        : [child];

    /// <summary>Returns the strings and numbers at a path, which may lead through lists.</summary>
    private List<string> Find(params Step[] path)
    {
        List<string> found = [];
        if (Envelope.IsProtobuf)
        {
            Collect(Envelope.Content, path, found);
        }
        else if (IsReadable && value.Span.IndexOf(Encoding.UTF8.GetBytes($"\"{path[1].Name}\"")) > 0)
        {
            try
            {
                using var json = JsonDocument.Parse(value.Memory, new() { MaxDepth = 10_000 });
                found.AddRange(path
                    .Aggregate(
                        (IEnumerable<JsonElement>)[json.RootElement],
                        static (parents, step) => parents.SelectMany(parent => Children(parent, step.Name)))
                    .Where(static leaf => leaf.ValueKind is JsonValueKind.String or JsonValueKind.Number)
                    .Select(static leaf => leaf.ToString()));
            }
            catch (Exception e) when (e is JsonException or InvalidOperationException)
            {
                return [];
            }
        }

        found.RemoveAll(static text => text.Length == 0);
        return found;
    }
}
