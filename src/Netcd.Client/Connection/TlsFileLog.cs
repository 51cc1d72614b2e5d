using Netcd.Telemetry.Logging;

namespace Netcd.Client.Connection;

/// <summary>Passes the warnings about TLS files to <see cref="EtcdClientOptions.OnBackgroundError"/>.</summary>
internal sealed class TlsFileLog(Action<string, Exception>? report) : ILog
{
    /// <inheritdoc/>
    public bool IsEnabled(LogLevel level) => level >= LogLevel.Warn;

    /// <inheritdoc/>
    public void Write(LogLevel level, string message, ReadOnlySpan<LogField> fields, string caller)
    {
        if (IsEnabled(level))
        {
            string details = string.Join(": ", fields.ToArray().Select(
                static field => field.Value is string[] paths ? string.Join(", ", paths) : field.Value));
            report?.Invoke($"The etcd client {message}: {details}", new InvalidDataException(details));
        }
    }
}
