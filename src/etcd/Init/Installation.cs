namespace Netcd.Etcd.Init;

/// <summary>Where the files of a member will lie on its machine. Paths are absolute.</summary>
/// <param name="ConfigDir">Configuration and certificates.</param>
/// <param name="DataDir">The data directory.</param>
/// <param name="Program">The server.</param>
/// <param name="User">Who runs it.</param>
/// <param name="Unit">File name of its systemd unit.</param>
/// <param name="IsInPlace">Whether the files are used where they were written.</param>
internal sealed record Installation(string ConfigDir, string DataDir, string Program, string User, string Unit, bool IsInPlace)
{
    /// <summary>Name of the configuration file.</summary>
    public const string ConfigFile = "etcd.conf.yml";

    /// <summary>The default data directory, which systemd creates.</summary>
    public const string StateDirectory = "/var/lib/etcd";

    /// <summary>The location of the backup, or an empty string.</summary>
    public string BackupTo { get; init; } = "";

    /// <summary>Whether the key of the backup is among the member's files.</summary>
    public bool HasBackupKey { get; init; }
}
