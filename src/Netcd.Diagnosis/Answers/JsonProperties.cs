using System.Buffers;
using System.Text.Json;

namespace Netcd.Diagnosis.Answers;

/// <summary>Writes properties, what is null as <c>null</c>; and reads them.</summary>
internal static class JsonProperties
{
    public static Utf8JsonWriter Put(this Utf8JsonWriter json, string name, string? value)
    {
        json.WriteString(name, value);
        return json;
    }

    public static Utf8JsonWriter Put(this Utf8JsonWriter json, string name, bool value)
    {
        json.WriteBoolean(name, value);
        return json;
    }

    public static Utf8JsonWriter Put(this Utf8JsonWriter json, string name, long? value)
    {
        if (value is { } number)
        {
            json.WriteNumber(name, number);
        }
        else
        {
            json.WriteNull(name);
        }

        return json;
    }

    public static Utf8JsonWriter Put(this Utf8JsonWriter json, string name, double? value)
    {
        if (value is { } number && double.IsFinite(number))
        {
            json.WriteNumber(name, number);
        }
        else
        {
            json.WriteNull(name);
        }

        return json;
    }

    /// <summary>Bytes as base64.</summary>
    public static Utf8JsonWriter Put(this Utf8JsonWriter json, string name, byte[]? value)
    {
        if (value is null)
        {
            json.WriteNull(name);
        }
        else
        {
            json.WriteBase64String(name, value);
        }

        return json;
    }

    public static Utf8JsonWriter Put(this Utf8JsonWriter json, string name, IAnswer? value)
    {
        json.WritePropertyName(name);
        return json.Put(value);
    }

    public static Utf8JsonWriter Put(this Utf8JsonWriter json, string name, IReadOnlyList<IAnswer>? values)
    {
        if (values is null)
        {
            json.WriteNull(name);
            return json;
        }

        json.WriteStartArray(name);
        foreach (IAnswer value in values)
        {
            json.Put(value);
        }

        json.WriteEndArray();
        return json;
    }

    public static Utf8JsonWriter Put(this Utf8JsonWriter json, string name, IReadOnlyList<string> values)
    {
        json.WriteStartArray(name);
        foreach (string value in values)
        {
            json.WriteStringValue(value);
        }

        json.WriteEndArray();
        return json;
    }

    /// <summary>A whole object.</summary>
    public static Utf8JsonWriter Put(this Utf8JsonWriter json, IAnswer? value)
    {
        if (value is null)
        {
            json.WriteNullValue();
            return json;
        }

        json.WriteStartObject();
        value.WriteTo(json);
        json.WriteEndObject();
        return json;
    }

    /// <summary>An object as JSON in UTF-8.</summary>
    public static ReadOnlyMemory<byte> BytesOf(IAnswer answer)
    {
        var output = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(output))
        {
            json.Put(answer);
        }

        return output.WrittenMemory;
    }

    /// <summary>A property; null: it is missing or <c>null</c>.</summary>
    /// <exception cref="InvalidOperationException">This is no object.</exception>
    public static JsonElement? Find(this JsonElement json, string name) =>
        json.TryGetProperty(name, out JsonElement value) && value.ValueKind != JsonValueKind.Null ? value : null;

    /// <summary>A text; null: it is missing or <c>null</c>.</summary>
    /// <exception cref="InvalidOperationException">It is none.</exception>
    public static string? TextOf(this JsonElement json, string name) => json.Find(name)?.GetString();
}
