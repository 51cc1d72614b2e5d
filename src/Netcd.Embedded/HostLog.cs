using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Telemetry.Logging;
using HostLevel = Microsoft.Extensions.Logging.LogLevel;
using LogLevel = Netcd.Telemetry.Logging.LogLevel;

namespace Netcd.Embedded;

/// <summary>
/// Writes a member's log to the host's logger, as the message followed by <c>name=value</c> pairs. Informational lines
/// become debug lines, because they are only details for an application. If the member starts before the host is built,
/// its latest lines are kept until there is a logger. Thread-safe.
/// </summary>
internal sealed class HostLog : ILog
{
    private const int MaxWaitingLines = 1000;

    private readonly Lock _gate = new();
    private readonly Queue<(HostLevel Level, StringBuilder Text)> _waiting = new();
    private volatile ILogger? _logger;

    /// <summary>Sends the lines so far and all later ones to a logger.</summary>
    public void SendTo(ILogger logger)
    {
        lock (_gate)
        {
            _logger = logger;
            Flush();
        }
    }

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel level) => _logger?.IsEnabled(LevelOf(level)) ?? level > LogLevel.Debug;

    /// <inheritdoc/>
    public void Write(LogLevel level, string message, ReadOnlySpan<LogField> fields, string caller)
    {
        if (!IsEnabled(level))
        {
            return;
        }

        var line = new StringBuilder(message);
        foreach (LogField field in fields)
        {
            line.Append(' ').Append(field.Key).Append('=').Append(field.Value is IEnumerable<string> texts ? string.Join(',', texts) : field.Value);
        }

        if (_logger is not null)
        {
            Send((LevelOf(level), line));
            return;
        }

        lock (_gate)
        {
            _waiting.Enqueue((LevelOf(level), line));
            Flush();
        }
    }

    private void Flush()
    {
        while (_waiting.Count > (_logger is null ? MaxWaitingLines : 0))
        {
            Send(_waiting.Dequeue());
        }
    }

    private void Send((HostLevel Level, StringBuilder Text) line) =>
        _logger?.Log(line.Level, default, line.Text, null, static (text, _) => text.ToString());

    private static HostLevel LevelOf(LogLevel level) => level switch
    {
        LogLevel.Debug => HostLevel.Trace,
        LogLevel.Info => HostLevel.Debug,
        LogLevel.Warn => HostLevel.Warning,
        LogLevel.Error => HostLevel.Error,
        _ => HostLevel.Critical,
    };
}
