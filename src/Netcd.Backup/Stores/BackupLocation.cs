using Netcd.Storage.Disk;

namespace Netcd.Backup.Stores;

/// <summary>Opens the store that a backup location names.</summary>
internal static class BackupLocation
{
    private const string S3Scheme = "s3://";

    /// <summary>Returns the store at a location. The store itself is not accessed yet.</summary>
    /// <param name="location">A directory, or <c>s3://BUCKET/PREFIX</c>.</param>
    /// <param name="variable">Looks up the <c>AWS_…</c> environment variables.</param>
    /// <param name="disk">Holds the directory, or the files that the variables name.</param>
    /// <param name="clock">Times the retries of requests to S3 and the renewal of credentials.</param>
    /// <exception cref="IOException">The location is malformed, or a setting is missing or invalid.</exception>
    public static IBackupStore Open(string location, Func<string, string?> variable, IDisk disk, TimeProvider clock)
    {
        if (!location.StartsWith(S3Scheme, StringComparison.OrdinalIgnoreCase))
        {
            // An earlier release may have created such a directory, and its member must still start.
            return location.Length == 0 || location.Contains("://", StringComparison.Ordinal) ? throw Malformed()
                : MistakeIn(location) is { } mistake && !disk.DirectoryExists(location) ? throw new IOException(
                    $"\"{location}\" is not a backup location: {mistake}. If you do mean a local directory with that "
                    + $"name, write ./{location}")
                : new FolderStore(disk, location);
        }

        string[] parts = location[S3Scheme.Length..].Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts is not [var bucket, .. var folders] || !bucket.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_') || parts.Any(static part => part is "." or ".."))
        {
            throw Malformed();
        }

        var settings = new AwsSettings(variable, disk);
        S3Bucket address = S3Bucket.Of(bucket, settings);
        HttpClient http = AwsHttp.Create(settings);
        (string source, Func<AwsCredentials> fetch) = new CredentialSources(location, settings, http).Choose();
        string prefix = string.Concat(folders.Select(static folder => folder + "/"));
        var client = new S3Client(location, address, http, new CredentialCache(fetch, clock), clock);
        return new S3Store(location, address, prefix, client) { CredentialSource = source };

        IOException Malformed() =>
            new($"\"{location}\" is not a backup location: name a directory, or s3://BUCKET/PREFIX");
    }

    /// <summary>Explains a relative path that was almost certainly meant as another place, or returns null.</summary>
    internal static string? MistakeIn(string location)
    {
        string first = location.Split('/', '\\')[0];

        // A single letter before the colon is a drive on Windows, and a digit after it is part of a time.
        int colon = first.IndexOf(':');
        bool hasHost = colon > 1 && (first.Contains('@') || !char.IsAsciiDigit(first.ElementAtOrDefault(colon + 1)));
        return location.ToLowerInvariant() switch
        {
            _ when location.Contains("://", StringComparison.Ordinal) => null,
            ['s', '3', ':', ..] or ['s', '3', '/', '/', ..] => "write s3://BUCKET/PREFIX",
            ['~' or '$', ..] => "only a shell expands ~ and variables, so write the full path",
            _ => hasHost ? "to use another machine, mount its directory here or write s3://BUCKET/PREFIX" : null,
        };
    }
}
