using Netcd.CommandLine.Settings;
using Netcd.Etcd.Flags;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Configuration;

/// <summary>
/// Finds ignored settings that ask for security, such as <c>ETCD_CA_FILE</c>. Without them, the member would start and
/// work as usual, so nothing else would reveal that its ports are open. An exact name refuses the start. A name that
/// only resembles a setting may belong to another program, and gets a warning.
/// </summary>
/// <param name="used">The settings that are in effect.</param>
/// <param name="log">Receives the warnings.</param>
internal sealed class IgnoredSecurity(FlagSettings used, ILog log)
{
    private const string Prefix = "ETCD_";

    /// <summary>The flags that keep callers out.</summary>
    private static readonly FlagSpec[] Restrictions =
    [
        .. ((string[])
        [
            "client-cert-auth", "trusted-ca-file", "client-crl-file", "client-cert-allowed-cn",
            "client-cert-allowed-hostname", "peer-client-cert-auth", "peer-trusted-ca-file", "peer-crl-file",
            "peer-cert-allowed-cn", "peer-cert-allowed-hostname", "host-whitelist", "tls-min-version", "cipher-suites",
        ]).Select(FlagTable.Get),
    ];

    /// <summary>The flags of netcd alone that protect data or access. No deployment of etcd has these names.</summary>
    private static readonly FlagSpec[] Protections =
    [
        .. ((string[])
        [
            "backup-to", "backup-key-file", "backup-keep", "backup-keep-weekly", "audit-log-path", "quota-file",
            "max-user-rate", "max-connection-rate", "console-read-only",
        ]).Select(FlagTable.Get),
    ];

    private static readonly string[] Off = ["", "false", "f", "0", "no", "off"];

    /// <summary>Why the server must not start, or an empty string.</summary>
    public string Refusal { get; private set; } = "";

    /// <summary>Checks the variables that have no effect.</summary>
    public void CheckVariables(IReadOnlyDictionary<string, string> environment)
    {
        IEnumerable<string> ignored = environment.Keys
            .Where(static name => name.StartsWith(Prefix, StringComparison.Ordinal))
            .Except(used.All.Select(static setting => setting.Origin))
            .Except(EnvironmentVariables.ImageDefaults(environment));
        foreach (string name in ignored.Order(StringComparer.Ordinal))
        {
            Check(name, name[Prefix.Length..].Replace('_', '-'), environment[name]);
        }
    }

    /// <summary>Checks an unknown key of the configuration file, and the keys below it.</summary>
    public void CheckKey(string key, YamlNode node)
    {
        bool hasParts = node.Members.Count + node.Items.Count > 0;

        // Nothing but the server reads this file, so a name that is nearly one of netcd's own is a typo.
        string name = !hasParts && NearestFlag.ToKey(key) is { } near && Protections.Contains(near) ? near.Name : key;
        Check($"the key {key}", name, hasParts ? node.KindName : node.Text);
        foreach ((string part, YamlNode below) in node.Members)
        {
            CheckKey($"{key}.{part}", below);
        }
    }

    /// <summary>Checks one ignored flag, variable or key.</summary>
    public void Check(string origin, string name, string value)
    {
        name = name.ToLowerInvariant();
        string side = name.Contains("peer", StringComparison.Ordinal) || name == "servercafile" ? "peer-" : "";
        FlagSpec? own = Own(name);
        FlagSpec? exact = own ?? Exact(name, side);
        FlagSpec[] meant = exact is null ? Guess(name.Replace('_', '-'), side) : [exact];
        if (meant is not [var main, ..] || IsReplaced(main, value)
            || Off.Append(main.Default).Contains(value, StringComparer.OrdinalIgnoreCase)
            || (main.Name == "host-whitelist" && value == "*"))
        {
            return;
        }

        string replacement =
            string.Join(" and ", meant.Select(flag => used.FromFile ? flag.ConfigKey : "--" + flag.Name));

        // A CA alone already keeps out callers without a certificate.
        bool isCovered = own is null && main.IsBool && used[side + "trusted-ca-file"].Text.Length > 0;
        if (exact is null || isCovered)
        {
            log.Warn(
                "an ignored setting asks for security, so the member may be less protected than you intend",
                [("setting", origin), ("replacement", replacement)]);
        }
        else if (Refusal.Length == 0)
        {
            Refusal = $"{origin} is ignored, so the member would lack the protection that it asks for; set "
                + $"{replacement}{(used.FromFile ? " in the configuration file" : "")} instead, or remove it";
        }
    }

    /// <summary>Finds netcd's own protection that has this name at any level, however its words are joined.</summary>
    private static FlagSpec? Own(string name) => Array.Find(Protections, flag =>
        NearestFlag.Letters(flag.Name) == NearestFlag.Letters(name)
        || NearestFlag.Letters(flag.Name) == NearestFlag.Letters(name.Split('.')[^1]));

    /// <summary>Finds the restriction that has this name as a flag, or as a key at any level.</summary>
    private static FlagSpec? Exact(string name, string side)
    {
        string last = name.Split('.')[^1];

        // Unlike the others, the name from etcd 3.3 is common enough to mean something else in an unknown section.
        if (last is "ca-file" or "peer-ca-file")
        {
            return name == last || name.EndsWith("-transport-security." + last, StringComparison.Ordinal)
                ? FlagTable.Get(side + "trusted-ca-file")
                : null;
        }

        return Restrictions.Where(flag => flag.Name == last || flag.ConfigKey.Split('.')[^1] == last)
            .OrderBy(flag => flag.Name.StartsWith("peer-", StringComparison.Ordinal) != side.Length > 0)
            .FirstOrDefault();
    }

    private static FlagSpec[] Guess(string name, string side)
    {
        string last = name.Split('.')[^1].Replace("-", "", StringComparison.Ordinal);
        return last is "cafile" or "peercafile" or "clientcafile" or "servercafile"
            ? [FlagTable.Get(side + "trusted-ca-file"), FlagTable.Get(side + "client-cert-auth")]
            : NearestFlag.ToKey(name) is { Group: FlagGroup.Security } near
                && !near.Name.Contains("skip", StringComparison.Ordinal) ? [near]
            : [];
    }

    // Without a backup, its other settings protect nothing, and backup scripts use the same names. With one, an
    // operator who keeps only the ignored key could restore nothing.
    private bool IsReplaced(FlagSpec flag, string ignored) => flag.Name switch
    {
        "backup-key-file" or "backup-keep" or "backup-keep-weekly" when used["backup-to"].Text.Length == 0 => true,
        "backup-key-file" => used[flag.Target].Text == ignored,
        _ => used[flag.Target].Text != flag.DefaultValue.Text,
    };
}
