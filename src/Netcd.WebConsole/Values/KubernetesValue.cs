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
    /// <param name="isForDiff">Whether to leave out <c>managedFields</c>, as <c>kubectl diff</c> does.</param>
    public static DecodedValue? Decode(ReadOnlySpan<byte> value, bool reveals = false, bool isForDiff = false)
    {
        var envelope = new KubernetesEnvelope(value);
        ReadOnlySpan<byte> content = envelope.Content;
        string apiVersion = ProtoYaml.TextIn(envelope.Type, 1);
        string kind = ProtoYaml.TextIn(envelope.Type, 2);
        if (envelope.IsMalformed || kind.Length == 0 || !envelope.Encoding.IsEmpty || content.Length > LongestText)
        {
            return null;
        }

        var yaml = new YamlWriter();
        yaml.BeginField("apiVersion", depth: 0);
        yaml.WriteText(apiVersion, depth: 0);
        yaml.BeginField("kind", depth: 0);
        yaml.WriteText(kind, depth: 0);
        var writer = new ProtoYaml(yaml) { IsMasked = kind == "Secret" && !reveals, HidesManagedFields = isForDiff };
        return writer.Write(content, KubernetesFields.Of(apiVersion, kind)) && !yaml.IsTooLong
            ? new DecodedValue("kubernetes", apiVersion, kind, yaml.ToString()) { IsMasked = writer.IsMasked }
            : null;
    }
}
