using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Netcd.Extensions.Tests.Support;

/// <summary>Hosts with a configuration of a few lines and nothing of this machine.</summary>
internal static class Hosts
{
    public static IHost Build(Action<IServiceCollection> add, MemoryLog? log, params (string Key, string? Value)[] settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(settings.Select(static setting => KeyValuePair.Create(setting.Key, setting.Value)));
        if (log is not null)
        {
            builder.Logging.AddProvider(log);
        }

        add(builder.Services);
        return builder.Build();
    }

    /// <summary>Waits until the health check has a status and mentions a text. Returns its description.</summary>
    public static async Task<string> UntilAsync(this IHost host, HealthStatus status, string description = "")
    {
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (true)
        {
            HealthReportEntry check = (await health.CheckHealthAsync(timeout.Token)).Entries["etcd"];
            if (check.Status == status && $"{check.Description}".Contains(description))
            {
                return $"{check.Description}";
            }

            await Task.Delay(10, timeout.Token);
        }
    }
}
