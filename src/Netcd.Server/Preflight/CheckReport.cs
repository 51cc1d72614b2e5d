using System.Collections;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Preflight;

/// <summary>The result of <c>etcd check</c>. As a log, it turns the warnings of a real start into findings.</summary>
internal sealed class CheckReport : ILog
{
    /// <summary>These apply to nearly every server, or repeat another line.</summary>
    private static readonly string[] Omitted =
    [
        "Running http and grpc server on single port. This is not recommended for production.",
        "simple token is not cryptographically signed",
        "advertise client URLs are not set",
    ];

    private readonly List<(FindingKind Kind, string Text)> _findings = [];

    public IEnumerable<(FindingKind Kind, string Text)> Findings => _findings.Distinct().OrderBy(static f => f.Kind);

    public int Errors => Findings.Count(static finding => finding.Kind == FindingKind.Error);

    /// <summary>How the member would start, or null if an error prevented the decision.</summary>
    public (string Name, string Description)? Plan { get; set; }

    /// <summary>The member and its cluster, or null if the files and the settings do not determine them.</summary>
    public WalMetadata? Identity { get; set; }

    /// <summary>The etcd version to emulate, or null if the files and the settings do not determine it.</summary>
    public string? Version { get; set; }

    /// <summary>The number of client connections that this process's limit of open files allows, if known.</summary>
    public long? MaxClients { get; set; }

    public void Add(FindingKind kind, string text) => _findings.Add((kind, text));

    /// <summary>Runs one part of the check. Whatever would end a real start becomes an error.</summary>
    public void Try(Action check, string prefix = "")
    {
        try
        {
            check();
        }
        catch (Exception e)
        {
            Add(FindingKind.Error, prefix + e.Message);
        }
    }

    public bool IsEnabled(LogLevel level) => level >= LogLevel.Warn;

    public void Write(LogLevel level, string message, ReadOnlySpan<LogField> fields, string caller)
    {
        if (!IsEnabled(level) || Omitted.Contains(message))
        {
            return;
        }

        var details = new List<string>();
        foreach ((string key, object? value) in fields)
        {
            string text = value is IEnumerable list and not string ? string.Join(',', list.Cast<object>()) : $"{value}";
            if (key == "error")
            {
                message += ": " + text;
            }
            else if (text.Length > 0)
            {
                details.Add($"{key} {text}");
            }
        }

        // etcd logs a refusal of its settings as a warning.
        bool isError = level > LogLevel.Warn || message.StartsWith("failed to verify flags", StringComparison.Ordinal);
        Add(
            isError ? FindingKind.Error : FindingKind.Warning,
            details.Count == 0 ? message : $"{message} ({string.Join(", ", details)})");
    }
}
