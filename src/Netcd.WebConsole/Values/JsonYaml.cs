using System.Text;
using System.Text.Json;
using Netcd.WebConsole.Answers;

namespace Netcd.WebConsole.Values;

/// <summary>Writes a Kubernetes object that is stored as JSON, such as a custom resource, as YAML.</summary>
internal sealed class JsonYaml
{
    private readonly ProtoYaml _yaml = new();
    private bool _isMasked;

    /// <summary>Returns the object as YAML, or null if the value is no such object.</summary>
    /// <param name="value">The stored value.</param>
    /// <param name="reveals">Whether to include the data of a Secret.</param>
    public static DecodedValue? Decode(ReadOnlyMemory<byte> value, bool reveals)
    {
        try
        {
            using JsonDocument? json = value.Span.StartsWith("{"u8) ? JsonDocument.Parse(value) : null;
            if (json?.RootElement is not { } root || !root.TryGetProperty("metadata", out _)
                || TextIn(root, "apiVersion") is not { } version || TextIn(root, "kind") is not { } kind)
            {
                return null;
            }

            var writer = new JsonYaml { _isMasked = kind == "Secret" && !reveals };
            writer.WriteFields(root, depth: 0, hidesValues: false);
            return new("kubernetes", version, kind, writer._yaml.ToString()) { IsMasked = writer._isMasked };
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string? TextIn(JsonElement root, string name) =>
        root.TryGetProperty(name, out JsonElement field) && field.ValueKind == JsonValueKind.String
            ? field.GetString()
            : null;

    private void WriteFields(JsonElement map, int depth, bool hidesValues)
    {
        foreach (JsonProperty field in map.EnumerateObject())
        {
            _yaml.BeginField(field.Name, depth);
            if (hidesValues)
            {
                _yaml.WriteText(ProtoYaml.Hidden(Encoding.UTF8.GetByteCount(field.Value.ToString())), depth);
            }
            else
            {
                bool hides = _isMasked && field.Name is "data" or "stringData" or "annotations";
                WriteValue(field.Value, depth, isItem: false, hides);
            }
        }
    }

    private void WriteValue(JsonElement value, int depth, bool isItem, bool hidesValues)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object when value.GetPropertyCount() > 0:
                _yaml.BeginBlock(isItem);
                WriteFields(value, depth + 1, hidesValues);
                break;
            case JsonValueKind.Array when value.GetArrayLength() > 0:
                _yaml.BeginBlock(isItem);
                foreach (JsonElement item in value.EnumerateArray())
                {
                    _yaml.BeginItem(isItem ? depth + 1 : depth);
                    WriteValue(item, isItem ? depth + 1 : depth, isItem: true, hidesValues);
                }

                break;
            case JsonValueKind.String:
                _yaml.WriteText(value.GetString()!, depth);
                break;
            default:
                _yaml.WriteLiteral(value.ValueKind switch
                {
                    JsonValueKind.Object => "{}",
                    JsonValueKind.Array => "[]",
                    _ => value.GetRawText(),
                });
                break;
        }
    }
}
