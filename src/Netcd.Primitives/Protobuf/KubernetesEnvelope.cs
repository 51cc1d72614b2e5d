namespace Netcd.Primitives.Protobuf;

/// <summary>Reads the envelope in which Kubernetes' API server stores an object in protobuf.</summary>
/// <remarks>Any other value has no fields.</remarks>
internal readonly ref struct KubernetesEnvelope(ReadOnlySpan<byte> value)
{
    private readonly ReadOnlySpan<byte> _value = value;

    /// <summary>Whether the API server has encrypted the value, which hides the envelope.</summary>
    public bool IsEncrypted => _value.StartsWith("k8s:enc:"u8);

    public bool IsProtobuf => _value.StartsWith("k8s\0"u8);

    /// <summary>Whether the envelope is cut off or is not valid protobuf.</summary>
    public bool IsMalformed
    {
        get
        {
            var reader = new ProtoReader(Fields);
            while (reader.Next())
            {
                reader.Skip();
            }

            return reader.IsMalformed;
        }
    }

    /// <summary>The message with the API version and the kind.</summary>
    public ReadOnlySpan<byte> Type => ProtoReader.BytesIn(Fields, 1);

    /// <summary>The object.</summary>
    public ReadOnlySpan<byte> Content => ProtoReader.BytesIn(Fields, 2);

    /// <summary>The name of the object's compression, which is usually empty.</summary>
    public ReadOnlySpan<byte> Encoding => ProtoReader.BytesIn(Fields, 3);

    /// <summary>Whether the object has a deletion timestamp in its metadata.</summary>
    public bool IsTerminating => !ProtoReader.BytesIn(ProtoReader.BytesIn(Content, 1), 9).IsEmpty;

    private ReadOnlySpan<byte> Fields => IsProtobuf ? _value[4..] : default;
}
