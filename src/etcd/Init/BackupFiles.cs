using System.Security.Cryptography;
using Netcd.Backup.Stores;

namespace Netcd.Etcd.Init;

/// <summary>Sets up the encrypted backup of a new cluster, and gives its key to the members that join later.</summary>
/// <param name="folder">The directory of the cluster.</param>
/// <param name="requested">The value of <c>--backup-to</c>, or an empty string.</param>
internal sealed class BackupFiles(InitFolder folder, string requested)
{
    /// <summary>The name of each copy of the key.</summary>
    public const string KeyFile = "backup.key";

    /// <summary>The copy that is stored away from the servers.</summary>
    public const string Original = $"{InitFolder.Authorities}/{KeyFile}";

    private string? _key;

    /// <summary>The location that all members use, or an empty string.</summary>
    public string Location { get; private set; } = "";

    /// <summary>Whether new members get a key from this command.</summary>
    public bool HasKey => _key is not null;

    /// <summary>Chooses the location and the key.</summary>
    /// <exception cref="InitException">The requested location is invalid, or would have no effect.</exception>
    public void Read(IReadOnlyList<PlannedMember> found, bool isLocal)
    {
        string wanted = requested.Length > 0 ? Resolve(isLocal) : "";
        if (found.Count == 0 && wanted.Length == 0 && folder.Has(Original))
        {
            throw new InitException(
                "this cluster had a backup, and no member's directory is left to tell its location. Add --backup-to. "
                + $"To continue without a backup, move {folder.PathOf(Original)} to a safe place");
        }

        if (found.Count == 0)
        {
            // An interrupted run may have given its key to some members already.
            Location = wanted;
            _key = wanted.Length == 0 ? null
                : folder.Has(Original) ? File.ReadAllText(folder.PathOf(Original))
                : Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)) + "\n";
            return;
        }

        Location = found.Select(static member => member.BackupTo).Distinct().ToArray() is [var shared] ? shared : "";
        _key = Location.Length > 0 && found.Select(KeyOf).Distinct().ToArray() is [var key] ? key : null;
        if (wanted.Length > 0 && (wanted != Location || !HasKey))
        {
            throw new InitException(
                "--backup-to applies to a new cluster, because etcd init keeps the settings of existing members. Set "
                + $"backup-to and backup-key-file in each {Installation.ConfigFile} instead, with one key from "
                + "`openssl rand -base64 32`");
        }
    }

    /// <summary>Writes the key for the new members.</summary>
    public void Write(IReadOnlyList<PlannedMember> members)
    {
        if (_key is null)
        {
            return;
        }

        // Only the first run writes the original, which can later hold the one key that opens older backups.
        if (members.All(static member => member.IsNew))
        {
            folder.Write(Original, _key, isSecret: true);
        }

        foreach (PlannedMember member in members.Where(static member => member.IsNew))
        {
            folder.Write($"{member.Name}/{KeyFile}", _key, isSecret: true);
        }
    }

    private string? KeyOf(PlannedMember member)
    {
        string file = $"{member.Name}/{KeyFile}";
        bool usesCopy = member.BackupKeyFile.Replace('\\', '/') == $"{member.ConfigDir}/{KeyFile}".Replace('\\', '/');
        return usesCopy && folder.Has(file) ? File.ReadAllText(folder.PathOf(file)) : null;
    }

    private string Resolve(bool isLocal)
    {
        bool isUrl = requested.Contains("://", StringComparison.Ordinal);
        bool isBucket = requested.StartsWith("s3://", StringComparison.Ordinal) && requested[5..].Trim('/').Length > 0;
        string? mistake = isUrl ? (isBucket ? null : "name a directory, or s3://BUCKET/PREFIX")
            : BackupLocation.MistakeIn(requested)
                ?? (isLocal || requested.StartsWith('/') ? null : "a directory on the machines must begin with /");
        return mistake is not null ? throw new InitException($"\"{requested}\" is not a backup location: {mistake}")
            : isUrl || requested.StartsWith('/') ? requested
            : Path.GetFullPath(requested);
    }
}
