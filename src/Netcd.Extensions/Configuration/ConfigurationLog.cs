using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Netcd.Extensions.Configuration;

/// <summary>Connects the configuration sources that read from etcd to the host's log.</summary>
internal sealed partial class ConfigurationLog(ILoggerFactory logs, IConfiguration? configuration = null)
    : IHostedService
{
    private readonly ILogger _log = logs.CreateLogger("Netcd.Extensions.Configuration");

    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (EtcdConfigurationProvider part in ConnectionSources.ProvidersOf(configuration))
        {
            part.Problems.SendTo(LogProblem);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(1, LogLevel.Warning, "{Problem}")]
    private partial void LogProblem(string problem);
}
