using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Json;

namespace Netcd.Extensions.Configuration;

/// <summary>Turns keys and values of etcd into settings.</summary>
internal static class SettingsReader
{
    /// <summary>Reads the keys below a prefix.</summary>
    /// <param name="entries">Keys with values.</param>
    /// <param name="prefix">Is left out.</param>
    public static Dictionary<string, string?> ReadKeys(IEnumerable<KeyValuePair<string, string>> entries, string prefix)
    {
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach ((string key, string value) in entries.OrderBy(static entry => entry.Key, StringComparer.Ordinal))
        {
            // Directory markers, as some tools write them, are no settings.
            string path = PathOf(key[prefix.Length..]);
            if (path.Length > 0 && !path.EndsWith(ConfigurationPath.KeyDelimiter, StringComparison.Ordinal))
            {
                settings[path] = value;
            }
        }

        return settings;
    }

    /// <summary>Reads a JSON file.</summary>
    /// <exception cref="InvalidDataException">It is not a JSON object, or has a key twice.</exception>
    public static Dictionary<string, string?> ReadFile(string json)
    {
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(json));
        var reader = new JsonReader();
        try
        {
            reader.Load(stream);
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            throw new InvalidDataException($"its value is not a JSON object: {Describe(e)}");
        }

        return new(reader.Settings, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Describes an error without the parser's message, which quotes the rest of the document.</summary>
    public static string Describe(Exception error) => error is JsonException json
        ? $"The JSON is invalid at line {json.LineNumber + 1}, byte {json.BytePositionInLine + 1}."
        : error.Message;

    /// <summary>Returns the setting for a key without its prefix. Settings ignore case.</summary>
    public static string PathOf(string key) => key.Replace('/', ConfigurationPath.KeyDelimiter[0]);

    /// <summary>Exposes the parsed settings, because a built configuration shows sections as nulls too.</summary>
    private sealed class JsonReader() : JsonStreamConfigurationProvider(new JsonStreamConfigurationSource())
    {
        public IDictionary<string, string?> Settings => Data;
    }
}
