using Netcd.Etcd.Flags;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Configuration;

/// <summary>What a good command line leads to.</summary>
/// <param name="Options">Checked settings.</param>
/// <param name="Log">The log they ask for.</param>
/// <param name="Level">Changes the log's level.</param>
/// <param name="IsWatched">Whether a person has started the server by hand and reads what it says.</param>
internal sealed record LoadedConfiguration(EtcdOptions Options, ILog Log, LogLevelSwitch Level, bool IsWatched)
{
    /// <summary>The settings without effect and the keys to use instead, or null if no file is in use.</summary>
    public IReadOnlyList<(string Setting, string Key)>? IgnoredWithFile { get; init; }

    /// <summary>The configuration file, or null if none is in use.</summary>
    public string? File { get; init; }

    /// <summary>The settings that the user has given and that are in effect.</summary>
    public IReadOnlyList<FlagSetting> Given { get; init; } = [];
}
