using Netcd.Etcd.Flags;
using Netcd.Etcd.Flags.Classic;
using Netcd.Etcd.Terminal;
using Netcd.Primitives.GoText;
using Netcd.Server.Discovery;
using Netcd.Server.Hosting;
using Netcd.Server.Logging;
using Netcd.Server.Options.Validation;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Configuration;

/// <summary>
/// Turns flags, environment variables and a configuration file into options and a log. Its messages and exit statuses
/// match etcd's.
/// </summary>
/// <param name="streams">Standard output and error.</param>
/// <param name="environment">Environment variables.</param>
/// <param name="clock">Time of log lines.</param>
/// <param name="dryRun">The log of a dry run, which opens no output and no socket, or null for a real start.</param>
internal sealed class ConfigurationLoader(
    StandardStreams streams, IReadOnlyDictionary<string, string> environment, TimeProvider clock, ILog? dryRun = null)
{
    private readonly List<(string Setting, string Key)> _ignored = [];
    private ILog _defaultLog = dryRun ?? LogSetup.Default(streams, clock);

    /// <summary>Whether the output goes to a terminal and no logging setting was given.</summary>
    private bool _isWatched;

    /// <summary>
    /// Reads and validates the configuration. Returns null if the process should exit instead of serving.
    /// </summary>
    /// <param name="program">Path of the program, for the log.</param>
    /// <param name="arguments">The arguments that follow the program's path.</param>
    /// <param name="exitCode">The exit status if the result is null.</param>
    public LoadedConfiguration? Load(string program, IReadOnlyList<string> arguments, out int exitCode)
    {
        exitCode = 1;
        var settings = new FlagSettings();
        Flags.CommandLine line = Flags.CommandLine.Parse(arguments, settings);
        if (line.Error.Length > 0 || line.WantsHelp)
        {
            streams.WriteError(line.WantsHelp ? HelpText.Usage : $"{line.Error}\n{HelpText.Pointer}");
            exitCode = line.WantsHelp ? streams.Print(HelpText.Flags()) : 2;
            return null;
        }

        string[] words = DiscoveryPassword.HideIn([program, .. arguments]);
        _isWatched = streams.IsWatched && !AsksForLog(settings) && !FlagTable.All.Any(f => f.Group == FlagGroup.Logging && environment.ContainsKey(f.EnvironmentName));
        _defaultLog = _isWatched ? new TerminalLog(streams, new LogLevelSwitch(LogLevel.Warn)) : _defaultLog;
        if (line.StrayWord is { } word)
        {
            return Refuse(_defaultLog, words, $"'{word}' is not a valid flag");
        }

        if (settings["version"].IsTrue)
        {
            exitCode = streams.Print(VersionText.Text());
            return null;
        }

        WarnOfIgnored(settings);
        string file = settings["config-file"].Text is { Length: > 0 } path ? path : EnvironmentVariables.ConfigFile(environment);
        return file.Length > 0 ? FromFile(file, settings, words) : FromCommandLine(settings, words, ref exitCode);
    }

    private LoadedConfiguration? FromFile(string path, FlagSettings given, string[] words)
    {
        FileSettings file = ConfigFile.Read(path);
        _isWatched &= !AsksForLog(file.Settings);
        foreach (UnknownKey unknown in file.UnknownKeys)
        {
            _ignored.Add((unknown.Key, NearestFlag.ToKey(unknown.Key)?.ConfigKey ?? ""));
            _defaultLog.Warn("unknown key in the configuration file", [("path", path), ("line", unknown.Line), ("key", unknown.Key), ("nearest-key", NearestFlag.ToKey(unknown.Key)?.ConfigKey ?? "")]);
        }

        WarnOfShadowed(path, given, file.Settings);
        if (file.IsPlain)
        {
            streams.WriteError($"{file.Error} ({path}, line {file.Line})\n");
            return null;
        }

        if (file.Error.Length > 0)
        {
            return Refuse(_defaultLog, words, file.Error, file.Line > 0 ? [("path", path), ("line", file.Line)] : []);
        }

        var security = new IgnoredSecurity(file.Settings, _defaultLog);
        file.UnknownKeys.ForEach(unknown => security.CheckKey(unknown.Key, unknown.Node));
        given.All.ToList().ForEach(flag => security.Check(flag.Origin, flag.Spec.Target, flag.Value.Text));
        security.CheckVariables(environment);
        return security.Refusal.Length > 0
            ? Refuse(_defaultLog, words, security.Refusal, ("path", path))
            : Finish(file.Settings, words, path, out _);
    }

    /// <summary>Warns about flags and variables that are ignored because there is a configuration file.</summary>
    private void WarnOfShadowed(string path, FlagSettings given, FlagSettings used)
    {
        foreach (FlagSetting setting in given.All.Where(static s => s.Spec.Name != "config-file" && s.Spec.Kind != FlagKind.Ignored))
        {
            Warn(setting.Spec, setting.Origin, setting.Value.Text);
        }

        string[] defaults = EnvironmentVariables.ImageDefaults(environment);
        foreach (FlagSpec spec in FlagTable.All.Where(f => f.ConfigKey.Length > 0
            && environment.GetValueOrDefault(f.EnvironmentName, "").Length > 0
            && !defaults.Contains(f.EnvironmentName)))
        {
            Warn(spec, spec.EnvironmentName, environment[spec.EnvironmentName]);
        }

        void Warn(FlagSpec spec, string origin, string value)
        {
            if (value != used[spec.Target].Text)
            {
                _ignored.Add((origin, spec.ConfigKey));
            }

            _defaultLog.Warn(
                "setting is ignored because a configuration file is in use",
                [("setting", origin), ("path", path), ("key", spec.ConfigKey)]);
        }
    }

    private LoadedConfiguration? FromCommandLine(FlagSettings settings, string[] words, ref int exitCode)
    {
        if (!EnvironmentVariables.Apply(environment, settings, _defaultLog, out string error))
        {
            return null;
        }

        if (error.Length == 0 && settings.IsClassic)
        {
            error = ClassicConfigFile.Apply(settings, _defaultLog);
            error = error.Length > 0 ? error : ClassicTranslation.Apply(settings, _defaultLog);
        }

        if (error.Length > 0)
        {
            return Refuse(_defaultLog, words, error);
        }

        var security = new IgnoredSecurity(settings, _defaultLog);
        security.CheckVariables(environment);
        if (security.Refusal.Length > 0)
        {
            return Refuse(_defaultLog, words, security.Refusal);
        }

        foreach (string name in (string[])["raft-read-timeout", "raft-write-timeout"])
        {
            if (settings[name].Number < 5_000_000_000)
            {
                _defaultLog.Info(name + " increased to minimum value: 5s");
            }
        }

        return Finish(settings, words, null, out exitCode);
    }

    private LoadedConfiguration? Finish(FlagSettings settings, string[] words, string? path, out int exitCode)
    {
        exitCode = 1;
        string levelText = settings["log-level"].Text;
        if (!LogSettings.TryParseLevel(levelText, out _))
        {
            streams.WriteError($"panic: unrecognized level: {GoQuote.Quote(levelText)}\n");
            exitCode = 2;
            return null;
        }

        EtcdOptions options = OptionsBuilder.Build(settings, out string error);
        string refusal = settings.FirstRefusal();
        _isWatched &= options.V2.ProxyMode == "off";
        var level = new LogLevelSwitch(_isWatched ? LogLevel.Warn : options.Log.Level);
        options = options with { Log = options.Log with { Switch = level } };
        if (!RootPassword.TryRead(environment, out string password, out string passwordError))
        {
            return Refuse(_defaultLog, words, passwordError);
        }

        options = options with { Auth = RootPassword.AddTo(options.Auth, environment, password) };
        LogSettings.Build(settings, out string logError);
        if (logError.Length > 0)
        {
            return Refuse(_defaultLog, words, logError);
        }

        ZapJsonLog? chosen = null;
        if (dryRun is null && !LogSetup.TryCreate(options.Log, streams, clock, level, out chosen, out logError))
        {
            return Refuse(_defaultLog, words, logError);
        }

        ILog log = _isWatched ? new TerminalLog(streams, level) : dryRun ?? chosen!;
        log = path is null ? log : new ConfigKeyLog(log, path);

        if (options.Urls.ListenClientHttp.Count == 0 && OptionsCheck.BindingError(options.Urls).Length == 0)
        {
            log.Warn("Running http and grpc server on single port. This is not recommended for production.");
        }

        string checkError = OptionsCheck.FirstError(options);
        checkError = checkError == OptionsCheck.AdvertiseClientUrlsRequired && MayBecomeProxy(options)
            ? SecurityCheck.FirstError(options)
            : checkError;
        error = checkError.Length > 0 ? checkError : error.Length > 0 ? error : refusal;
        if (error.Length == 0 && path is not null)
        {
            log.Info("loaded server configuration, other configuration command line flags and environment variables will be ignored if provided", [("path", path)]);
        }

        WarnOfDeprecated(settings, options, log);
        WarnOfNoEffect(settings, log);
        UnitWarnings.Write(settings, log);
        RootPassword.WarnOfOddFile(environment, password, log);
        if (error.Length > 0)
        {
            return Refuse(log, words, error);
        }

        log.Info("Running: ", [("args", words)]);
        return new LoadedConfiguration(WithDefaults(options, log), log, level, _isWatched)
        {
            File = path,
            IgnoredWithFile = path is null ? null : _ignored,
            Given = [.. settings.All.ExceptBy(EnvironmentVariables.ImageDefaults(environment), static s => s.Origin)],
        };
    }

    private static bool AsksForLog(FlagSettings settings) => settings.All.Any(static s => s.Spec.Group == FlagGroup.Logging || s.Spec.Target == "log-level");

    private EtcdOptions WithDefaults(EtcdOptions options, ILog log)
    {
        (string host, string error) = ("", "");
        bool isFound = dryRun is null && DefaultHost.TryFind(out host, out error);
        options = DefaultHost.Apply(options, host, out bool isUsed);
        if (isUsed)
        {
            log.Info("detected default host for advertise", [("host", host)]);
        }

        if (!isFound)
        {
            log.Info("failed to detect default host", [("error", error)]);
        }

        if (options.DataDir.Length == 0)
        {
            options = options with { DataDir = options.Name + ".etcd" };
            log.Warn("'data-dir' was empty; using default", [("data-dir", options.DataDir)]);
        }

        return options;
    }

    private void WarnOfIgnored(FlagSettings settings)
    {
        foreach (FlagSetting setting in settings.All)
        {
            bool hasEffect = setting.Spec.Target == "max-result-buffer"
                || (settings.IsClassic && ClassicTranslation.Uses(setting.Spec.Target));
            if (setting.Spec.Kind == FlagKind.Ignored && !hasEffect)
            {
                _defaultLog.Warn("flag is no longer supported - ignoring", [("flag-name", setting.Spec.Name)]);
            }
        }
    }

    private void WarnOfDeprecated(FlagSettings settings, EtcdOptions options, ILog log)
    {
        if (options.Leases is { Checkpoint: true, CheckpointPersist: false })
        {
            log.Warn("Detected that checkpointing is enabled without persistence. Consider enabling experimental-enable-lease-checkpoint-persist");
        }

        foreach (FlagSetting setting in settings.FromFile && dryRun is null ? [] : settings.All)
        {
            if (setting.Spec.IsDeprecated)
            {
                log.Warn($"--{setting.Spec.Name} is deprecated in 3.5 and will be decommissioned in 3.6.");
            }
        }
    }

    private static void WarnOfNoEffect(FlagSettings settings, ILog log)
    {
        foreach (FlagSetting setting in settings.All)
        {
            if (setting.Spec.NoEffect.Length > 0 && setting.Value.Text != setting.Spec.DefaultValue.Text)
            {
                log.Warn(
                    "setting has no effect in this release of netcd",
                    [("setting", setting.Origin), ("reason", setting.Spec.NoEffect)]);
            }
        }
    }

    // A proxy does not advertise its client URLs.
    private static bool MayBecomeProxy(EtcdOptions options) =>
        options.V2.ProxyMode != "off" || ReleaseDefaults.FallsBackToProxy(options);

    private static LoadedConfiguration? Refuse(ILog log, string[] words, string error, params ReadOnlySpan<LogField> place)
    {
        log.Info("Running: ", [("args", words)]);
        if (!log.IsEnabled(LogLevel.Warn))
        {
            log.Fatal("failed to verify flags", [("error", error), .. place]);
        }

        log.Warn("failed to verify flags", [("error", error), .. place]);
        if (error == OptionsCheck.AdvertiseClientUrlsRequired)
        {
            log.Warn("advertise client URLs are not set", [("error", error)]);
        }

        return null;
    }
}
