using System.Text.Json;
using System.Text.Json.Serialization;

namespace Netcd.Extensions.Configuration;

/// <summary>A file with the keys and values that were read last. It is replaced as a whole, and only its owner may read it.</summary>
internal sealed partial class LastGoodCopy(string path)
{
    private readonly string _path = Path.GetFullPath(path);

    /// <summary>The file.</summary>
    public string FilePath => _path;

    /// <summary>The file with the settings that the application has rejected since this copy was written.</summary>
    public string RejectedPath => _path + ".rejected";

    /// <summary>Reads it.</summary>
    /// <returns>Null: there is none.</returns>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This process may not read it.</exception>
    /// <exception cref="JsonException">It holds something else.</exception>
    public Dictionary<string, string>? Read() => File.Exists(_path) ? JsonSerializer.Deserialize(File.ReadAllBytes(_path), Json.Default.DictionaryStringString) : null;

    /// <summary>Replaces it.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">This process may not write it.</exception>
    public void Write(IReadOnlyDictionary<string, string> entries)
    {
        Replace(_path, entries);
        File.Delete(RejectedPath);
    }

    /// <summary>Records settings that the application has rejected, so that its next run knows.</summary>
    /// <inheritdoc cref="Write" path="/exception"/>
    public void Reject(IReadOnlyDictionary<string, string> entries)
    {
        // The earliest record has the fewest unrelated changes.
        if (!IsRejected(entries))
        {
            Replace(RejectedPath, entries);
        }
    }

    /// <summary>Returns whether the settings still contain the change that was rejected.</summary>
    public bool IsRejected(IReadOnlyDictionary<string, string> entries) =>
        TryRead(_path) is { } good && TryRead(RejectedPath) is { } rejected
        && Differences(good, rejected).ToArray() is [_, ..] suspects
        && !Differences(rejected, entries).Intersect(suspects).Any();

    /// <summary>Returns whether there is a usable copy with other settings.</summary>
    public bool DiffersFrom(IReadOnlyDictionary<string, string> entries) =>
        TryRead(_path) is { } good && Differences(good, entries).Any();

    private static IEnumerable<string> Differences(
        IReadOnlyDictionary<string, string> one, IReadOnlyDictionary<string, string> other) =>
        one.Keys.Union(other.Keys).Where(key => one.GetValueOrDefault(key) != other.GetValueOrDefault(key));

    private static Dictionary<string, string>? TryRead(string file)
    {
        try
        {
            return new LastGoodCopy(file).Read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            // A file that cannot be read is not worth protecting.
            return null;
        }
    }

    private void Replace(string target, IReadOnlyDictionary<string, string> entries)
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
                var sorted = new SortedDictionary<string, string>(entries.ToDictionary(), StringComparer.Ordinal);
                JsonSerializer.Serialize(file, sorted, Json.Default.SortedDictionaryStringString);
                file.Flush(flushToDisk: true);
            }

            File.Move(next, target, overwrite: true);
        }
        finally
        {
            File.Delete(next);
        }
    }

    [JsonSourceGenerationOptions(WriteIndented = true)]
    [JsonSerializable(typeof(Dictionary<string, string>))]
    [JsonSerializable(typeof(SortedDictionary<string, string>))]
    private sealed partial class Json : JsonSerializerContext;
}
