using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Rpc;

namespace Netcd.Extensions.Clients;

/// <summary>Writes what happens to a client's calls to the application's log.</summary>
internal sealed partial class ClientLog(ILogger log)
{
    private const int MaxRemembered = 100;
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(10);

    private readonly HashSet<FailedAttempt> _recent = [];
    private long _recentSince;

    /// <summary>During an outage all calls fail alike, so repetitions are logged only at the debug level.</summary>
    public void OnRetry(FailedAttempt attempt)
    {
        LogLevel level;
        lock (_recent)
        {
            if (_recent.Count == 0 || Stopwatch.GetElapsedTime(_recentSince) > RepeatInterval)
            {
                _recent.Clear();
                _recentSince = Stopwatch.GetTimestamp();
            }

            level = _recent.Count < MaxRemembered && _recent.Add(attempt) ? LogLevel.Information : LogLevel.Debug;
        }

        LogRetry(level, attempt.Method, attempt.Endpoint, attempt.Status.Code, attempt.Status.Message);
    }

    public void OnFailure(string method, RpcStatus status)
    {
        if (!EtcdHealthCheck.Expects(status))
        {
            LogFailure(method, status.Code, status.Message);
        }
    }

    [LoggerMessage(3, LogLevel.Error, "{Description}")]
    public partial void OnBackgroundError(string description, Exception cause);

    [LoggerMessage(EventId = 1, Message = "{Method} failed at {Endpoint} and will be retried: {Code} {Reason}")]
    private partial void LogRetry(LogLevel level, string method, string endpoint, RpcStatusCode code, string reason);

    [LoggerMessage(2, LogLevel.Warning, "{Method} failed: {Code} {Reason}")]
    private partial void LogFailure(string method, RpcStatusCode code, string reason);
}
