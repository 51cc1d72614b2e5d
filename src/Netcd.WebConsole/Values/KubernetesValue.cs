using Netcd.Primitives.Protobuf;
using Netcd.WebConsole.Answers;

namespace Netcd.WebConsole.Values;

/// <summary>Reads objects as Kubernetes' API server stores them: four bytes, then an envelope with the kind and the object in protobuf.</summary>
internal static class KubernetesValue
{
    private const int LongestText = 4 << 20;

    /// <summary>The object as YAML; null: the value is none.</summary>
    /// <param name="value">The stored value.</param>
    /// <param name="reveals">Whether to include the data of a Secret.</param>
    public static DecodedValue? Decode(ReadOnlySpan<byte> value, bool reveals = false)
    {
        var envelope = new KubernetesEnvelope(value);
        ReadOnlySpan<byte> content = envelope.Content;
        string apiVersion = ProtoYaml.TextIn(envelope.Type, 1);
        string kind = ProtoYaml.TextIn(envelope.Type, 2);
        if (envelope.IsMalformed || kind.Length == 0 || !envelope.Encoding.IsEmpty || content.Length > LongestText)
        {
            return null;
        }

        var yaml = new ProtoYaml { IsMasked = kind == "Secret" && !reveals };
        yaml.Line("apiVersion", apiVersion);
        yaml.Line("kind", kind);
        return yaml.Write(content, KubernetesFields.Of(apiVersion, kind)) && !yaml.IsTooLong
            ? new DecodedValue("kubernetes", apiVersion, kind, yaml.ToString()) { IsMasked = yaml.IsMasked }
            : null;
    }
}
