using Netcd.Telemetry.Logging;

namespace Netcd.TestSupport;

/// <summary>Keeps what is logged. Thread-safe.</summary>
internal sealed class RecordingLog : ILog
{
    private readonly List<(LogLevel Level, string Message, string Fields)> _lines = [];

    /// <summary>The lines so far, fields as <c>key=value key=value</c>.</summary>
    public IReadOnlyList<(LogLevel Level, string Message, string Fields)> Lines
    {
        get
        {
            lock (_lines)
            {
                return [.. _lines];
            }
        }
    }

    /// <summary>The same as texts: <c>level message key=value</c>.</summary>
    public IReadOnlyList<string> Texts => [.. Lines.Select(static line => $"{line.Level} {line.Message} {line.Fields}".TrimEnd())];

    /// <summary>Called with each message, so that a test can make the code that logs it fail.</summary>
    public Action<string>? OnMessage { get; set; }

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel level) => true;

    /// <inheritdoc/>
    public void Write(LogLevel level, string message, ReadOnlySpan<LogField> fields, string caller)
    {
        OnMessage?.Invoke(message);
        string text = string.Join(' ', fields.ToArray().Select(static field => $"{field.Key}={field.Value}"));
        lock (_lines)
        {
            _lines.Add((level, message, text));
        }
    }

    /// <summary>Whether a line contains a text.</summary>
    public bool Has(string text) => Texts.Any(line => line.Contains(text, StringComparison.Ordinal));

    /// <inheritdoc/>
    public override string ToString() => string.Join('\n', Texts);
}
