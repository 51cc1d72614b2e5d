using Netcd.CommandLine.Settings;
using Netcd.Primitives.GoText;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Flags.Classic;

/// <summary>Turns settings of etcd 0.x into today's.</summary>
internal static class ClassicTranslation
{
    private const string DefaultClient = "127.0.0.1:4001";
    private const string DefaultPeer = "127.0.0.1:7001";

    /// <summary>Whether a flag that is ignored today had a meaning in 0.x that it still has.</summary>
    public static bool Uses(string name) =>
        name is "cluster-active-size" or "cluster-remove-delay" or "cluster-sync-interval" or "force" or "snapshot" or "v" or "vv" or "max-retry-attempts" or "retry-interval" or "peer-heartbeat-interval" or "peer-election-timeout";

    /// <summary>Adds today's settings to those of 0.x.</summary>
    /// <returns>What contradicts itself; empty for nothing.</returns>
    public static string Apply(FlagSettings settings, ILog log)
    {
        foreach (FlagSetting setting in settings.All)
        {
            if (setting.Spec.ReplacedBy.Length == 0)
            {
                continue;
            }

            if (setting.Spec.AliasOf is { } newer && settings.IsSet(newer))
            {
                return $"Set only one of flags -{newer} and -{setting.Spec.Name}";
            }

            log.Warn(
                "this setting is from etcd 0.x; use its replacement",
                [("setting", setting.Origin), ("replacement", setting.Spec.ReplacedBy)]);
        }

        WarnAboutIgnoredAddresses(settings, log);
        Default(settings, "enable-v2", "true");
        string error = Tls(settings);
        error = error.Length > 0 ? error : Addresses(settings);
        error = error.Length > 0 ? error : Timing(settings);
        error = error.Length > 0 ? error : ReadPeersFile(settings);
        if (error.Length == 0)
        {
            Name(settings);
            if (!settings.IsSet("discovery") && !settings.IsSet("discovery-srv"))
            {
                Default(settings, "initial-cluster", $"{settings["name"].Text}={settings["initial-advertise-peer-urls"].Text}");
            }

            Rest(settings);
        }

        return error;
    }

    /// <summary>
    /// Names a member after its host. If it joins through another member on the same host, its peer port is appended,
    /// because that member probably has the host's name.
    /// </summary>
    private static void Name(FlagSettings settings)
    {
        string own = settings["initial-advertise-peer-urls"].Text.Split("://")[^1];
        if (!settings.IsSet("name") && !settings.IsSet("initial-cluster")
            && ClassicAddress.TryParse(own, out string host, out string port)
            && ClassicSettings.Peers(settings).Any(peer => ClassicAddress.IsOtherPortOf(peer, host, port)))
        {
            Default(settings, "name", $"{Environment.MachineName}-{port}");

            // The default directory follows the name, but must not depend on the peers.
            Default(settings, "data-dir", $"{Environment.MachineName}.etcd");
        }

        Default(settings, "name", Environment.MachineName);
    }

    private static void WarnAboutIgnoredAddresses(FlagSettings settings, ILog log)
    {
        (string Old, string Current)[] pairs =
        [
            ("addr", "listen-client-urls"), ("bind-addr", "advertise-client-urls"),
            ("peer-addr", "listen-peer-urls"), ("peer-bind-addr", "initial-advertise-peer-urls"),
        ];
        foreach ((string old, string current) in pairs)
        {
            if (settings.Find(old) is { } ignored && settings.IsSet(current))
            {
                log.Warn(
                    $"this setting is ignored because --{current} is set; use its replacement",
                    [("setting", ignored.Origin), ("replacement", ignored.Spec.ReplacedBy)]);
            }
        }
    }

    private static string Addresses(FlagSettings settings)
    {
        string error = Address(settings, "addr", "bind-addr", DefaultClient, "advertise-client-urls", "listen-client-urls", settings["cert-file"].Text.Length > 0);
        return error.Length > 0
            ? error
            : Address(settings, "peer-addr", "peer-bind-addr", DefaultPeer, "initial-advertise-peer-urls", "listen-peer-urls", settings["peer-cert-file"].Text.Length > 0);
    }

    private static string Address(FlagSettings settings, string address, string bind, string defaultAddress, string advertise, string listen, bool isSecure)
    {
        foreach ((string old, string current) in ((string, string)[])[(address, advertise), (bind, listen)])
        {
            if (settings.Find(old) is { } used && settings.IsSet(current))
            {
                return $"Set only one of flags -{current} and -{used.Spec.Name}";
            }
        }

        if (settings.IsSet(advertise) || settings.IsSet(listen))
        {
            return "";
        }

        string text = settings.Find(address) is { } given ? given.Value.Text : defaultAddress;
        if (!ClassicAddress.TryParse(text, out string host, out string port))
        {
            return $"invalid value \"{text}\" for flag -{address}: it is not HOST:PORT or PORT";
        }

        string scheme = isSecure ? "https://" : "http://";
        string bound = ClassicAddress.Listen(settings.Find(bind)?.Value.Text ?? "", port);
        return FirstOf(Default(settings, advertise, $"{scheme}{host}:{port}"), Default(settings, listen, scheme + bound));
    }

    private static string Tls(FlagSettings settings)
    {
        foreach (string side in (string[])["", "peer-"])
        {
            if (settings.Find(side + "ca-file") is not { } ca)
            {
                continue;
            }

            if (settings.IsSet(side + "trusted-ca-file"))
            {
                return $"Set only one of flags -{side}trusted-ca-file and -{ca.Spec.Name}";
            }

            Default(settings, side + "trusted-ca-file", ca.Value.Text);
            Default(settings, side + "client-cert-auth", "true");
        }

        return "";
    }

    // 0.x allowed elections after four heartbeats; today at least five are asked for.
    private static string Timing(FlagSettings settings)
    {
        foreach (string name in (string[])["heartbeat-interval", "election-timeout"])
        {
            if (settings.Find("peer-" + name) is { } old && settings.IsSet(name))
            {
                return $"Set only one of flags -{name} and -{old.Spec.Name}";
            }
        }

        string heartbeat = settings.Find("peer-heartbeat-interval")?.Value.Text ?? "";
        string election = settings.Find("peer-election-timeout")?.Value.Text ?? "";
        (string, string)[] timings = [("heartbeat-interval", heartbeat), ("election-timeout", election)];
        foreach ((string name, string text) in timings)
        {
            // etcd accepts these flags without a value, which is read as "true".
            if (text is not ("" or "true") && !FlagValueParser.TryParse(FlagTable.Get(name), text, out _, out _))
            {
                return $"-peer-{name} must be a number of milliseconds, but is {GoQuote.Quote(text)}";
            }
        }

        if (heartbeat.Length > 0)
        {
            Default(settings, "heartbeat-interval", heartbeat);
        }

        if (election.Length > 0 || heartbeat.Length > 0)
        {
            Int128 least = 5 * settings["heartbeat-interval"].Number;
            Int128 wanted = Int128.TryParse(election, out Int128 number) ? number : settings["election-timeout"].Number;
            Default(settings, "election-timeout", Int128.Max(least, wanted).ToString());
        }

        return "";
    }

    private static string ReadPeersFile(FlagSettings settings)
    {
        if (settings.Find("peers-file") is not { } file)
        {
            return "";
        }

        try
        {
            return Default(settings, "peers", SettingsFile.ReadText(file.Value.Text).Trim());
        }
        catch (SettingsFileException e)
        {
            return e.Message;
        }
    }

    private static void Rest(FlagSettings settings)
    {
        if (IsOff(settings, "snapshot"))
        {
            Default(settings, "snapshot-count", long.MaxValue.ToString(System.Globalization.CultureInfo.InvariantCulture));
        }

        if (((string[])["v", "vv", "vvv"]).Any(name => settings.IsSet(name) && !IsOff(settings, name)))
        {
            Default(settings, "log-level", "debug");
        }
    }

    // Current etcd ignores most of these switches, so their values have not been parsed.
    private static bool IsOff(FlagSettings settings, string name) =>
        settings.Find(name)?.Value.Text.ToUpperInvariant() is "FALSE" or "F" or "0";

    private static string FirstOf(string one, string other) => one.Length > 0 ? one : other;

    private static string Default(FlagSettings settings, string name, string text)
    {
        if (settings.Find(name) is not null)
        {
            return "";
        }

        FlagSpec spec = FlagTable.Get(name);
        if (!FlagValueParser.TryParse(spec, text, out FlagValue value, out string problem))
        {
            return $"{name}: {problem}";
        }

        settings.Set(spec, value, "--" + name);
        return "";
    }
}
