using System.Text;
using Netcd.CommandLine.Output;
using Netcd.Etcd.Configuration;
using Netcd.Etcd.Flags;
using Netcd.Etcd.Heap;
using Netcd.Server.Logging;
using Netcd.Server.Preflight;
using Netcd.Storage.Disk.Local;

namespace Netcd.Etcd.Check;

/// <summary><c>etcd check</c>, a dry run of the server.</summary>
internal sealed class CheckCommand(
    StandardStreams streams, IReadOnlyDictionary<string, string> environment, TimeProvider clock)
{
    public const string Name = "check";

    private const string NothingFound =
        "only the defaults were checked. Pass the flags, variables or --config-file of the service";

    private const string Help =
        """
        Usage: etcd check [-w json] [flags of the server]

        Checks the settings, certificates, paths and data directory, and shows how the member would start. It takes the
        same flags, variables or configuration file as the server. It writes nothing and opens no socket, so it is safe
        beside a running netcd or etcd. Run it as the service's user.

        The exit status is 1 if it finds an error, and otherwise 0.

          -w, --write-out FORMAT   simple (the default) or json

        Examples:
          etcd check --config-file /etc/etcd/etcd.yaml
          etcd check -w json --name node1 --data-dir /var/lib/etcd

        """;

    /// <summary>Runs the command with the arguments after its name, and returns the exit status.</summary>
    public int Run(string program, List<string> arguments)
    {
        if (arguments.Exists(static word => word is "-h" or "-help" or "--help"))
        {
            return streams.Print(Help);
        }

        string format = TakeFormat(arguments);
        if (format is not ("simple" or "json"))
        {
            streams.WriteError("Error: --write-out must be simple or json.\n");
            return 1;
        }

        var report = new CheckReport();
        using var refusal = new MemoryStream();
        var loader = new ConfigurationLoader(new StandardStreams(Stream.Null, refusal), environment, clock, report);
        LoadedConfiguration? loaded = loader.Load(program, arguments, out _);
        if (loaded is not null)
        {
            new ServerCheck(loaded.Options, new LocalDisk(), clock, report).Run();
            SuggestNewNames(loaded.Given, report);
            GoVariables.Report(environment, report);
            HeapLimit.OfProcess.Variables.Report(report);
            if (loaded.Given.Count == 0 && report.Plan?.Name == "bootstrap")
            {
                report.Add(FindingKind.Warning, NothingFound);
            }
        }
        else if (report.Errors == 0)
        {
            string text = Encoding.UTF8.GetString(refusal.ToArray())
                .Replace(HelpText.Usage, "").Replace(HelpText.Pointer, "").Trim();
            report.Add(FindingKind.Error, text == "" ? "these flags start no server" : text.ReplaceLineEndings("; "));
        }

        string? directory = loaded is null ? null : Path.GetFullPath(loaded.Options.DataDir);
        int status = streams.Print(format == "json" ? ToJson(report, directory) : ToText(report, directory));
        return report.Errors > 0 ? 1 : status;
    }

    /// <summary>etcd 3.5 refuses the names of 3.6, so they would block the way back from a cluster of 3.5.</summary>
    private static void SuggestNewNames(IEnumerable<FlagSetting> given, CheckReport report)
    {
        foreach ((FlagSpec spec, FlagValue value, string origin) in report.Version is null or "3.5" ? [] : given)
        {
            string? replacement = spec is { IsDeprecated: false, ReplacedBy: "", AliasOf: { } current } ? current
                : spec.Gate.Length > 0 && origin.Contains("experimental", StringComparison.OrdinalIgnoreCase)
                    ? $"--feature-gates={spec.Gate}={value.Text}"
                : null;
            if (replacement is not null)
            {
                report.Add(
                    FindingKind.Warning, $"this name is deprecated (setting {origin}, replacement {replacement})");
            }
        }
    }

    private static string TakeFormat(List<string> arguments)
    {
        // Other words that begin with -w can be flags of the server, such as -wal-dir.
        int at = arguments.FindIndex(
            static word => word.Split('=')[0] is "-w" or "--write-out" || word is "-wjson" or "-wsimple");
        if (at < 0)
        {
            return "simple";
        }

        string[] words = [.. arguments.Skip(at).Take(arguments[at] is "-w" or "--write-out" ? 2 : 1)];
        arguments.RemoveRange(at, words.Length);
        string format = words is [['-', 'w', .. var attached]] ? attached : words[^1];
        return format.Split('=')[^1].ToLowerInvariant();
    }

    private static string NameOf(FindingKind kind) => kind.ToString().ToLowerInvariant();

    private static string ToText(CheckReport report, string? directory)
    {
        (string Label, string? Text)[] rows =
        [
            ("data-dir", directory),
            ("plan", report.Plan is { } plan ? $"{plan.Name} ({plan.Description})" : null),
            ("member", report.Identity is { } id ? $"{id.NodeId:x} of cluster {id.ClusterId:x}" : null),
            ("emulates", report.Version is { } version ? $"etcd {version}" : null),
            ("clients", report.MaxClients is { } most ? $"{most} connections under this limit of open files" : null),
            .. report.Findings.Select(static finding => (NameOf(finding.Kind), finding.Text)),
        ];
        int warnings = report.Findings.Count(static finding => finding.Kind == FindingKind.Warning);
        string verdict = report.Errors > 0 ? "FAILED: fix the errors above before you start or restart this member."
            : report.Findings.Any(static finding => finding.Text == NothingFound)
                ? "NOTHING TO CHECK: found no settings and no data."
            : warnings > 0 ? "OK: no error found in what could be checked. Read the warnings above."
            : "OK: no error found in what could be checked.";
        return string.Concat(rows.Where(static row => row.Text is not null)
            .Select(static row => $"{row.Label + ":",-12}{TerminalText.Printable(row.Text!)}\n")) + verdict + "\n";
    }

    private static string ToJson(CheckReport report, string? directory)
    {
        JsonText json = new JsonText().Raw("{\"ok\":").Bool(report.Errors == 0);
        (string, string?)[] fields =
        [
            ("dataDir", directory), ("plan", report.Plan?.Name), ("memberID", report.Identity?.NodeId.ToString("x")),
            ("clusterID", report.Identity?.ClusterId.ToString("x")), ("emulatedVersion", report.Version),
        ];
        foreach ((string name, string? value) in fields)
        {
            json.Raw($",\"{name}\":");
            _ = value is null ? json.Raw("null") : json.Text(value);
        }

        json.Raw($",\"maxClientConnections\":{report.MaxClients?.ToString() ?? "null"}");
        json.Raw(",\"findings\":").List(report.Findings, static (item, finding) =>
            item.Raw("{\"kind\":").Text(NameOf(finding.Kind)).Raw(",\"text\":").Text(finding.Text).Raw("}"));
        return Encoding.UTF8.GetString(json.Raw("}\n").Utf8);
    }
}
