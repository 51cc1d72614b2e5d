using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Netcd.Extensions.Configuration;

/// <summary>Connects the configuration sources that read from etcd to the host's log, options and start.</summary>
internal sealed partial class ConfigurationLog(
    ILoggerFactory logs, IConfiguration? configuration = null, IHostApplicationLifetime? host = null) : IHostedService
{
    private readonly ILogger _log = logs.CreateLogger("Netcd.Extensions.Configuration");

    /// <summary>
    /// Creates the service, and has the sources check their settings. This cannot wait for <see cref="StartAsync"/>,
    /// because a host constructs all of its services and validates their options before it starts any.
    /// </summary>
    public static ConfigurationLog Create(IServiceCollection registered, IServiceProvider services)
    {
        IConfiguration? configuration = services.GetService<IConfiguration>();
        foreach (EtcdConfigurationProvider part in ConnectionSources.ProvidersOf(configuration))
        {
            part.CheckWith(OptionsBinders.Find(registered, services));
        }

        IHostApplicationLifetime? host = services.GetService<IHostApplicationLifetime>();
        return new(services.GetRequiredService<ILoggerFactory>(), configuration, host);
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (EtcdConfigurationProvider part in ConnectionSources.ProvidersOf(configuration))
        {
            part.Problems.SendTo(LogProblem);
            host?.ApplicationStarted.Register(part.Confirm);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(1, LogLevel.Warning, "{Problem}")]
    private partial void LogProblem(string problem);
}
