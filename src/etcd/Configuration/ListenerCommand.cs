using Netcd.Etcd.Flags;
using Netcd.Etcd.Flags.Classic;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Configuration;

/// <summary>
/// The hidden command that tells the health check of the image where the container's server listens. The check is a
/// separate process, and the image's shell can read neither the server's command line nor its configuration file.
/// </summary>
internal static class ListenerCommand
{
    /// <summary>The name on the command line.</summary>
    public const string Name = "__listener";

    private const string UrlVariable = "ETCD_LISTEN_CLIENT_URLS";

    /// <summary>
    /// Returns a line with a client URL, followed by lines with the paths of a certificate and its key if clients need
    /// one. The result is empty if the container runs a proxy or a tool instead of a member.
    /// </summary>
    /// <param name="processes">The directory that lists the processes, usually /proc.</param>
    /// <param name="environment">The variables of the container.</param>
    public static string Describe(string processes, IReadOnlyDictionary<string, string> environment)
    {
        IEnumerable<int> ids = Directory.EnumerateDirectories(processes)
            .Select(static path => int.TryParse(Path.GetFileName(path), out int id) ? id : 0)
            .Where(static id => id > 0)
            .Order();
        foreach (int id in ids)
        {
            string[] words = ReadList($"{processes}/{id}/cmdline");
            string program = Path.GetFileName(words.FirstOrDefault(""));
            if (id == 1 && program is "etcdctl" or "etcdutl")
            {
                return "";
            }

            if (program != "etcd" || words is [_, Name, ..])
            {
                continue;
            }

            // A container that shares the host's processes also sees servers that have other variables.
            Dictionary<string, string> variables = ReadVariables($"{processes}/{id}/environ");
            if (!environment.TryGetValue(UrlVariable, out string? urls) || urls.Length == 0
                || urls == variables.GetValueOrDefault(UrlVariable))
            {
                return words is [_, "gateway" or "grpc-proxy", ..]
                    ? ""
                    : Describe(words[1..], variables, $"{processes}/{id}/cwd");
            }
        }

        return Describe([], environment, ".");
    }

    private static string Describe(string[] arguments, IReadOnlyDictionary<string, string> variables, string directory)
    {
        var settings = new FlagSettings();
        Flags.CommandLine.Parse(arguments, settings);
        string file = settings["config-file"].Text;
        file = file.Length > 0 ? file : EnvironmentVariables.ConfigFile(variables);
        if (file.Length > 0)
        {
            settings = ConfigFile.Read(Path.Combine(directory, file)).Settings;
        }
        else if (EnvironmentVariables.Apply(variables, settings, NullLog.Instance, out _) && settings.IsClassic)
        {
            ClassicConfigFile.Apply(settings, NullLog.Instance);
            ClassicTranslation.Apply(settings, NullLog.Instance);
        }

        EtcdOptions options = OptionsBuilder.Build(settings, out _);
        if (options.V2.ProxyMode != "off")
        {
            return "";
        }

        // A URL without TLS needs no certificate. Any network address is better than a socket with a relative path.
        string url = options.Urls.ListenClient.Select(static url => url.ToString())
            .OrderBy(static url => url.Split(':')[0] switch { "http" => 0, "https" => 1, _ => 2 })
            .FirstOrDefault("http://localhost:2379");
        string kind = settings["client-cert-file"].Text.Length > 0 ? "client-" : "";
        string[] files = [settings[kind + "cert-file"].Text, settings[kind + "key-file"].Text];
        bool needsCertificate = settings["trusted-ca-file"].Text.Length > 0 || settings["client-cert-auth"].IsTrue;
        return needsCertificate && !files.Contains("")
            ? $"{url}\n{Path.Combine(directory, files[0])}\n{Path.Combine(directory, files[1])}\n"
            : $"{url}\n";
    }

    private static Dictionary<string, string> ReadVariables(string path)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string entry in ReadList(path))
        {
            if (entry.Split('=', 2) is [var name, var value])
            {
                variables[name] = value;
            }
        }

        return variables;
    }

    private static string[] ReadList(string path)
    {
        try
        {
            return File.ReadAllText(path).Split('\0')[..^1];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or belongs to another user.
            return [];
        }
    }
}
