using System.Text.Json;
using System.Text.Json.Serialization;

namespace Netcd.Extensions.Configuration;

/// <summary>A file with the keys and values that were read last. It is replaced as a whole, and only its owner may read it.</summary>
internal sealed partial class LastGoodCopy(string path, EtcdConfigurationSource source)
{
    private readonly string _path = Path.GetFullPath(path);

    /// <summary>The file.</summary>
    public string FilePath => _path;

    /// <summary>The namespace of the source's client, or null if it is unknown.</summary>
    public string? Namespace { get; set; } = source.Connection?.Namespace.ToString();

    /// <summary>Returns whether an exception of this class is about the file.</summary>
    public static bool IsFailure(Exception e) =>
        e is IOException or UnauthorizedAccessException or JsonException or InvalidDataException;

    /// <summary>Reads it.</summary>
    /// <returns>Null: there is none.</returns>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This process may not read it.</exception>
    /// <exception cref="JsonException">It holds something else.</exception>
    /// <exception cref="InvalidDataException">It belongs to another source.</exception>
    public SettingsSnapshot? Read() => Own(Parse(_path));

    /// <summary>Returns the copy, or null if there is no usable one.</summary>
    public SettingsSnapshot? TryRead() => TryParse(_path) is { } found && IsOwn(found) ? Own(found) : null;

    /// <summary>Replaces it.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">This process may not write it.</exception>
    /// <exception cref="InvalidDataException">It belongs to another source.</exception>
    public void Write(SettingsSnapshot settings)
    {
        Own(TryParse(_path));
        Replace(_path, settings);
    }

    /// <summary>Saves the copy under a name that later settings do not replace.</summary>
    /// <returns>The path, or null if there is no usable copy.</returns>
    /// <inheritdoc cref="Write" path="/exception"/>
    public string? SetAside()
    {
        if (TryRead() is not { } settings)
        {
            return null;
        }

        string target = $"{_path}.revision-{settings.Revision}";
        Replace(target, settings);
        return target;
    }

    private static Content? Parse(string file)
    {
        if (!File.Exists(file))
        {
            return null;
        }

        // Releases up to 0.8 stored only the keys and values.
        using JsonDocument json = JsonDocument.Parse(File.ReadAllBytes(file));
        return json.RootElement is { ValueKind: JsonValueKind.Object } root
            && root.TryGetProperty(nameof(Content.Entries), out JsonElement entries)
            && entries.ValueKind == JsonValueKind.Object
            ? json.Deserialize(Json.Default.Content)
            : new Content(null, null, 0, json.Deserialize(Json.Default.DictionaryStringString) ?? []);
    }

    private static Content? TryParse(string file)
    {
        try
        {
            return Parse(file);
        }
        catch (Exception e) when (IsFailure(e))
        {
            // A file that cannot be read is not worth protecting.
            return null;
        }
    }

    private SettingsSnapshot? Own(Content? content) =>
        content is null ? null
        : IsOwn(content) ? new SettingsSnapshot(content.Entries, content.Revision)
        : throw new InvalidDataException(
            "The file belongs to another prefix or namespace. Delete it, or set another LastGoodCopy.");

    private bool IsOwn(Content content) =>
        (content.Source ?? source.Key) == source.Key
        && (content.Namespace is null || Namespace is null || content.Namespace == Namespace)
        && content.Entries.Keys.All(
            key => source.IsFile ? key == source.Key : key.StartsWith(source.Key, StringComparison.Ordinal));

    private void Replace(string target, SettingsSnapshot settings)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_path)!);

        // Containers that share a volume often have the same process ID.
        string next = $"{_path}.{Path.GetRandomFileName()}.tmp";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            using (var file = new FileStream(next, options))
            {
                var sorted = settings.Entries.OrderBy(static entry => entry.Key, StringComparer.Ordinal).ToDictionary();
                var content = new Content(source.Key, Namespace, settings.Revision, sorted);
                JsonSerializer.Serialize(file, content, Json.Default.Content);
                file.Flush(flushToDisk: true);
            }

            File.Move(next, target, overwrite: true);
        }
        finally
        {
            File.Delete(next);
        }
    }

    private sealed record Content(string? Source, string? Namespace, long Revision, Dictionary<string, string> Entries);

    [JsonSourceGenerationOptions(WriteIndented = true)]
    [JsonSerializable(typeof(Content))]
    private sealed partial class Json : JsonSerializerContext;
}
