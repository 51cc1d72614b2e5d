using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Rpc;

namespace Netcd.Extensions.Clients;

/// <summary>Writes what happens to a client's calls to the application's log.</summary>
internal sealed partial class ClientLog(ILogger log)
{
    public void OnRetry(FailedAttempt attempt) => LogRetry(attempt.Method, attempt.Endpoint, attempt.Status.Code, attempt.Status.Message);

    public void OnFailure(string method, RpcStatus status)
    {
        if (!EtcdHealthCheck.Expects(status))
        {
            LogFailure(method, status.Code, status.Message);
        }
    }

    [LoggerMessage(3, LogLevel.Error, "{Description}")]
    public partial void OnBackgroundError(string description, Exception cause);

    [LoggerMessage(1, LogLevel.Information, "{Method} failed at {Endpoint} and will be retried: {Code} {Reason}")]
    private partial void LogRetry(string method, string endpoint, RpcStatusCode code, string reason);

    [LoggerMessage(2, LogLevel.Warning, "{Method} failed: {Code} {Reason}")]
    private partial void LogFailure(string method, RpcStatusCode code, string reason);
}
