using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Metrics;

/// <summary>Reports where the settings of a process come from, so that advice can name the right place.</summary>
internal sealed class ConfigurationMetrics(MetricRegistry registry)
{
    private readonly Gauge _usesFile = registry.Gauge(
        "netcd_config_file_in_use", "1 if the member has a configuration file and so ignores flags, otherwise 0.");

    private readonly MetricFamilyOf<Gauge> _ignored = registry.Gauges(
        "netcd_ignored_setting",
        "1 for each flag, variable or unknown key that a member with a configuration file ignores.",
        "setting", "key");

    /// <summary>Is 1 while the configuration file has an error.</summary>
    public Gauge Invalid { get; } = registry.Gauge(
        "netcd_config_file_invalid", "1 if the member could not restart with its configuration file, otherwise 0.");

    /// <summary>Is 1 for each key that has another value in the configuration file than in the process.</summary>
    public MetricFamilyOf<Gauge> Pending { get; } = registry.Gauges(
        "netcd_setting_awaits_restart",
        "1 for each key of the configuration file whose value differs from the running one, otherwise 0.", "key");

    /// <summary>Records a configuration file, and each ignored setting with the key to use instead.</summary>
    public void UseFile(IEnumerable<(string Setting, string Key)> ignored)
    {
        _usesFile.Set(1);
        foreach ((string setting, string key) in ignored)
        {
            _ignored.With(setting, key).Set(1);
        }
    }
}
