using System.Collections;
using System.Globalization;
using System.Text;
using Netcd.CommandLine.Output;
using Netcd.Server.Logging;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Terminal;

/// <summary>The log as a person reads it who has started a server by hand: warnings and errors, in words. Thread-safe.</summary>
/// <param name="streams">Lines go to standard error.</param>
/// <param name="level">What is shown at all.</param>
internal sealed class TerminalLog(StandardStreams streams, LogLevelSwitch level) : ILog
{
    /// <summary>What is true of every server that somebody tries out, and what other lines say better.</summary>
    private static readonly string[] Unsaid =
    [
        "Running http and grpc server on single port. This is not recommended for production.",
        "'data-dir' was empty; using default",
        "simple token is not cryptographically signed",
        "failed to start etcd",
        "advertise client URLs are not set",
        "failed to get cluster response",
        "failed to get version",
        "prober detected unhealthy status",
        "lost TCP streaming connection with remote peer",
    ];

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel line) => line >= level.Level;

    /// <inheritdoc/>
    public void Write(LogLevel line, string message, ReadOnlySpan<LogField> fields, string caller)
    {
        if (IsEnabled(line) && !Unsaid.Contains(message))
        {
            // The JSON log has etcd's level for this line, although the process then exits.
            line = message == "failed to verify flags" ? LogLevel.Error : line;
            streams.WriteError(TextOf(line, message, fields));
        }
    }

    private static string TextOf(LogLevel level, string message, ReadOnlySpan<LogField> fields)
    {
        string error = "";
        string stack = "";
        var values = new List<string>();
        foreach (LogField field in fields)
        {
            string text = TextOf(field.Value);
            switch (field.Key)
            {
                case "error":
                    error = text;
                    break;
                case "stacktrace":
                    stack = text;
                    break;
                case not "logger" when text.Length > 0:
                    values.Add($"{field.Key} {TerminalText.Printable(text)}");
                    break;
            }
        }

        // etcd ends with the same message whatever has stopped it; the error tells.
        string said = level == LogLevel.Fatal && error.Length > 0 ? error : error.Length > 0 ? $"{message}: {error}" : message;
        var result = new StringBuilder(level >= LogLevel.Error ? "error: " : level == LogLevel.Warn ? "warning: " : "").Append(TerminalText.Printable(said));
        if (values.Count > 0)
        {
            result.Append(" (").AppendJoin(", ", values).Append(')');
        }

        result.Append('\n');
        if (error.Contains("address already in use", StringComparison.Ordinal))
        {
            result.Append(
                "  Another process is using this port. Stop it, or choose other ports with --listen-client-urls and "
                + "--listen-peer-urls.\n");
        }

        return result.Append(stack.Length > 0 ? stack + "\n" : "").ToString();
    }

    private static string TextOf(object? value) => value switch
    {
        null => "",
        string text => text,
        Exception e => e.Message,
        IEnumerable several => string.Join(", ", several.Cast<object?>()),
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => value.ToString() ?? "",
    };
}
