using System.Text;
using System.Text.Json;
using Netcd.WebConsole.Answers;

namespace Netcd.WebConsole.Values;

/// <summary>Writes a Kubernetes object that is stored as JSON, such as a custom resource, as YAML.</summary>
internal sealed class JsonYaml(YamlWriter yaml)
{
    /// <summary>The schema of a custom resource takes two levels for each level of the resource.</summary>
    private static readonly JsonDocumentOptions Options = new() { MaxDepth = 200 };

    private bool IsMasked { get; init; }

    private bool HidesManagedFields { get; init; }

    /// <summary>Returns the object as YAML, or null if the value is no such object.</summary>
    /// <param name="value">The stored value.</param>
    /// <param name="reveals">Whether to include the data of a Secret.</param>
    /// <param name="isForDiff">Whether to leave out <c>managedFields</c>, as <c>kubectl diff</c> does.</param>
    public static DecodedValue? Decode(ReadOnlyMemory<byte> value, bool reveals, bool isForDiff = false)
    {
        try
        {
            using JsonDocument? json = value.Span.StartsWith("{"u8) ? JsonDocument.Parse(value, Options) : null;
            if (json?.RootElement is not { } root || !root.TryGetProperty("metadata", out _)
                || TextIn(root, "apiVersion") is not { } version || TextIn(root, "kind") is not { } kind)
            {
                return null;
            }

            var yaml = new YamlWriter();
            var writer = new JsonYaml(yaml) { IsMasked = kind == "Secret" && !reveals, HidesManagedFields = isForDiff };
            writer.WriteFields(root, name: "", depth: 0, hidesValues: false);
            return yaml.IsTooLong
                ? null
                : new("kubernetes", version, kind, yaml.ToString()) { IsMasked = writer.IsMasked };
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Writes JSON that a protobuf message contains as the value of a field.</summary>
    /// <returns>False if it is not valid JSON. Nothing is written then.</returns>
    public bool TryWrite(byte[] value, string name, int depth, bool isItem)
    {
        JsonElement root;
        try
        {
            root = JsonElement.Parse(value, Options);

            // An invalid escape in a string shows only when the string is read, which must not be halfway.
            _ = OneLine(root);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return false;
        }

        WriteValue(root, name, depth, isItem, hidesValues: false);
        return true;
    }

    private static string? TextIn(JsonElement root, string name) =>
        root.TryGetProperty(name, out JsonElement field) && field.ValueKind == JsonValueKind.String
            ? field.GetString()
            : null;

    private static string OneLine(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => "{" + string.Join(
            ", ", value.EnumerateObject().Select(static f => $"{YamlWriter.Key(f.Name)}: {OneLine(f.Value)}")) + "}",
        JsonValueKind.Array => $"[{string.Join(", ", value.EnumerateArray().Select(OneLine))}]",
        JsonValueKind.String => YamlWriter.Scalar(value.GetString()!),
        JsonValueKind.Number => Number(value.GetRawText()),
        _ => value.GetRawText(),
    };

    /// <summary>In YAML 1.1, a number such as 1e3 is a string unless it has a point and a signed exponent.</summary>
    private static string Number(string json) => json.Split('e', 'E') is [var digits, var exponent]
        ? $"{digits}{(digits.Contains('.') ? "" : ".0")}e{(char.IsAsciiDigit(exponent[0]) ? "+" : "")}{exponent}"
        : json;

    private void WriteFields(JsonElement map, string name, int depth, bool hidesValues)
    {
        bool skipsManagedFields = HidesManagedFields && (name, depth) is ("metadata", 1);
        foreach (JsonProperty field in map.EnumerateObject())
        {
            if (skipsManagedFields && field.Name == KubernetesFields.ManagedFields)
            {
                continue;
            }

            yaml.BeginField(field.Name, depth);
            if (hidesValues)
            {
                yaml.WriteText(ProtoYaml.Hidden(Encoding.UTF8.GetByteCount(field.Value.ToString())), depth);
            }
            else
            {
                bool hides = IsMasked && field.Name is "data" or "stringData" or "annotations";
                WriteValue(field.Value, field.Name, depth, isItem: false, hides);
            }
        }
    }

    private void WriteValue(JsonElement value, string name, int depth, bool isItem, bool hidesValues)
    {
        switch (value.ValueKind)
        {
            // The field sets of managedFields would take more lines than the object itself.
            case JsonValueKind.Object when name != "fieldsV1":
                int start = yaml.BeginBlock(isItem);
                WriteFields(value, name, depth + 1, hidesValues);
                if (yaml.CancelEmptyBlock(start))
                {
                    yaml.WriteLiteral("{}");
                }

                break;
            case JsonValueKind.Array when value.GetArrayLength() > 0:
                yaml.BeginBlock(isItem);
                foreach (JsonElement item in value.EnumerateArray())
                {
                    yaml.BeginItem(isItem ? depth + 1 : depth);
                    WriteValue(item, name: "", isItem ? depth + 1 : depth, isItem: true, hidesValues);
                }

                break;
            case JsonValueKind.String:
                yaml.WriteText(value.GetString()!, depth);
                break;
            default:
                yaml.WriteLiteral(OneLine(value));
                break;
        }
    }
}
