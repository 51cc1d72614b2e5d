using System.Globalization;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Netcd.Primitives.Protobuf;
using Step = (string Name, int Number);

namespace Netcd.Restoring.Kubernetes;

/// <summary>An entry in the <c>ownerReferences</c> of an object.</summary>
internal sealed record OwnerReference(string ApiVersion, string Kind, string Name, string Uid);

/// <summary>Reads the fields that a restore depends on from a Kubernetes object in protobuf or JSON.</summary>
internal readonly struct KubernetesObject(ByteString value)
{
    private static readonly Step Metadata = ("metadata", 1);
    private static readonly Step Spec = ("spec", 2);

    // A time is a string in JSON, and a message in protobuf.
    private static readonly Step Seconds = ("", 1);

    /// <summary>Whether the fields can be read. If not, as in an encrypted value, they all seem unset.</summary>
    public bool IsReadable => Envelope.IsProtobuf || value.Span.StartsWith("{"u8);

    /// <summary>Whether the API server has encrypted the value.</summary>
    public bool IsEncrypted => Envelope.IsEncrypted;

    /// <summary>Whether the value looks as if an API server had stored it.</summary>
    public bool IsStored => Envelope.IsProtobuf || IsEncrypted
        || ((value.Span.StartsWith("{\"apiVersion\":"u8) || value.Span.StartsWith("{\"kind\":"u8)) && Uid is not null);

    /// <summary>The provider and the name of the key, such as <c>aescbc:v1:key1</c>, or an empty string.</summary>
    public string EncryptionKey => IsEncrypted
        ? string.Join(':', Encoding.UTF8.GetString(value.Span[..Math.Min(value.Length, 300)]).Split(':').Take(2..5))
        : "";

    public string? ApiVersion => Envelope.IsProtobuf
        ? Encoding.UTF8.GetString(ProtoReader.BytesIn(Envelope.Type, 1))
        : Find(("apiVersion", 0)).FirstOrDefault();

    public string? Uid => Find(Metadata, ("uid", 5)).FirstOrDefault();

    public OwnerReference[] Owners
    {
        get
        {
            // The API server requires each of these fields, so the lists line up.
            Step owners = ("ownerReferences", 13);
            List<string> kinds = Find(Metadata, owners, ("kind", 1)), names = Find(Metadata, owners, ("name", 3));
            List<string> versions = Find(Metadata, owners, ("apiVersion", 5));
            return
            [
                .. Find(Metadata, owners, ("uid", 4)).Select((uid, i) => new OwnerReference(
                    versions.ElementAtOrDefault(i) ?? "", kinds.ElementAtOrDefault(i) ?? "",
                    names.ElementAtOrDefault(i) ?? "", uid)),
            ];
        }
    }

    /// <summary>The client that holds a Lease, or null.</summary>
    public string? Holder => Find(Spec, ("holderIdentity", 1)).FirstOrDefault();

    /// <summary>The claim that a PersistentVolume is bound to, as <c>NAMESPACE/NAME</c>, or an empty string.</summary>
    public string Claim => string.Join(
        '/', Find(Spec, ("claimRef", 4), ("namespace", 2)).Concat(Find(Spec, ("claimRef", 4), ("name", 3))));

    /// <summary>Whether Kubernetes keeps the data of a PersistentVolume when its claim is deleted.</summary>
    public bool IsRetained => Find(Spec, ("persistentVolumeReclaimPolicy", 5)) is [] or ["Retain"];

    /// <summary>The names that kubectl accepts for the objects of a CustomResourceDefinition.</summary>
    public IEnumerable<string> DefinedNames =>
        ((string[])["plural", "singular", "kind", "shortNames"]).SelectMany(NamesIn);

    /// <summary>The API versions of a CustomResourceDefinition.</summary>
    public List<string> DefinedVersions => Find(Spec, ("versions", 7), ("name", 1));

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

    public string? Label(string name) => Entry(("labels", 11), name);

    public string? Annotation(string name) => Entry(("annotations", 12), name);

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

    private bool Mentions(string field) => value.Span.IndexOf(Encoding.UTF8.GetBytes($"\"{field}\"")) > 0;

    private List<string> NamesIn(string field) => Find(Spec, ("names", 0), (field, 0));

    private string? Entry(Step map, string name)
    {
        if (!Envelope.IsProtobuf)
        {
            return Find(Metadata, map, (name, 0)).FirstOrDefault();
        }

        byte[] wanted = Encoding.UTF8.GetBytes(name);
        for (var reader = new ProtoReader(ProtoReader.BytesIn(Envelope.Content, Metadata.Number)); reader.Next();)
        {
            if (reader.Field != map.Number)
            {
                reader.Skip();
            }
            else if (reader.Bytes() is var entry && ProtoReader.BytesIn(entry, 1).SequenceEqual(wanted))
            {
                return Encoding.UTF8.GetString(ProtoReader.BytesIn(entry, 2));
            }
        }

        return null;
    }

    /// <summary>Returns the strings and numbers at a path, which may lead through lists.</summary>
    private List<string> Find(params Step[] path)
    {
        List<string> found = [];
        if (Envelope.IsProtobuf)
        {
            Collect(Envelope.Content, path, found);
        }
        else if (IsReadable && Mentions(path.Last(static step => step.Name.Length > 0).Name))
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
