using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics;
using Netcd.Client;

namespace Microsoft.Extensions.Hosting;

/// <summary>Registers etcd clients in the form that Aspire's client integrations use.</summary>
public static class EtcdHostBuilderExtensions
{
    private const string MeterName = "Netcd.Client";

    /// <summary>
    /// Registers a singleton <see cref="IEtcdClient"/> with logging and a health check, and enables its metrics. See
    /// <see cref="EtcdClientServiceExtensions.AddEtcdClient"/> for where the settings come from.
    /// </summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="connectionName">The name of the connection string, which in Aspire is the resource's name.</param>
    /// <param name="configure">Changes the options after the configuration has been applied.</param>
    /// <exception cref="InvalidOperationException">A client for this connection is already registered.</exception>
    public static void AddEtcdClient(
        this IHostApplicationBuilder builder,
        string connectionName,
        Func<EtcdClientOptions, EtcdClientOptions>? configure = null)
    {
        builder.Services.AddEtcdClient(connectionName, configure);
        builder.Metrics.EnableMetrics(MeterName);
    }

    /// <summary>
    /// Registers a singleton <see cref="IEtcdClient"/> whose service key is the name of its connection, with logging
    /// and a health check, and enables its metrics.
    /// </summary>
    /// <inheritdoc cref="AddEtcdClient"/>
    public static void AddKeyedEtcdClient(
        this IHostApplicationBuilder builder,
        string connectionName,
        Func<EtcdClientOptions, EtcdClientOptions>? configure = null)
    {
        builder.Services.AddKeyedEtcdClient(connectionName, configure);
        builder.Metrics.EnableMetrics(MeterName);
    }
}
