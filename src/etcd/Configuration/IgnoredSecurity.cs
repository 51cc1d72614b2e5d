using Netcd.Etcd.Flags;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Configuration;

/// <summary>
/// Warns about ignored settings that ask for security, such as <c>ETCD_CA_FILE</c>. Without them, the member starts and
/// works as usual, so nothing else reveals that its ports are open.
/// </summary>
/// <param name="used">The settings that are in effect.</param>
/// <param name="log">Receives the warnings.</param>
internal sealed class IgnoredSecurity(FlagSettings used, ILog log)
{
    private const string Prefix = "ETCD_";

    /// <summary>Checks the variables that have no effect.</summary>
    public void CheckVariables(IReadOnlyDictionary<string, string> environment)
    {
        IEnumerable<string> ignored = environment.Keys
            .Where(static name => name.StartsWith(Prefix, StringComparison.Ordinal))
            .Except(used.All.Select(static setting => setting.Origin))
            .Except(EnvironmentVariables.ImageDefaults(environment));
        foreach (string name in ignored.Order(StringComparer.Ordinal))
        {
            if (name is not ("ETCD_ROOT_PASSWORD" or "ETCD_ROOT_PASSWORD_FILE"))
            {
                Check(name, name[Prefix.Length..], environment[name]);
            }
            else if (environment[name].Length > 0 && EnvironmentVariables.RootPassword(environment).Length == 0)
            {
                Warn(name, "`etcdctl user add root` and `etcdctl auth enable`");
            }
        }
    }

    /// <summary>Checks one ignored flag, variable or key.</summary>
    public void Check(string origin, string name, string value)
    {
        FlagSpec[] meant = Meant(name.Replace('_', '-').ToLowerInvariant());
        if (meant is [var main, ..] && used[main.Target].Text == main.DefaultValue.Text
            && value.Length > 0 && !value.Equals(main.Default, StringComparison.OrdinalIgnoreCase))
        {
            Warn(origin, string.Join(" and ", meant.Select(flag => used.FromFile ? flag.ConfigKey : "--" + flag.Name)));
        }
    }

    private static FlagSpec[] Meant(string name)
    {
        string side = name.Contains("peer", StringComparison.Ordinal) || name == "servercafile" ? "peer-" : "";
        string last = name.Split('.')[^1].Replace("-", "", StringComparison.Ordinal);
        return last is "cafile" or "peercafile" or "clientcafile" or "servercafile"
            ? [FlagTable.Get(side + "trusted-ca-file"), FlagTable.Get(side + "client-cert-auth")]
            : NearestFlag.ToKey(name) is { Group: FlagGroup.Security } near
                && !near.Name.Contains("skip", StringComparison.Ordinal) ? [near]
            : [];
    }

    private void Warn(string setting, string replacement) => log.Warn(
        "an ignored setting asks for security, so the member may be less protected than you intend",
        [("setting", setting), ("replacement", replacement)]);
}
