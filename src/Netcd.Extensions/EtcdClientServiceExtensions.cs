using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Netcd.Client;
using Netcd.Extensions.Clients;
using Netcd.Extensions.Configuration;
using Netcd.Extensions.Leaders;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers etcd clients as services.</summary>
public static class EtcdClientServiceExtensions
{
    /// <summary>
    /// Registers a singleton <see cref="IEtcdClient"/> and <see cref="EtcdClient"/>, with logging and a health check
    /// named <paramref name="connectionName"/>. Settings come from the configuration section of that name, whose keys
    /// are the properties of <see cref="EtcdClientOptions"/>, then from the connection string of that name, and then
    /// from <paramref name="configure"/>. Invalid settings stop the host at startup, unless a later registration
    /// replaces <see cref="IEtcdClient"/>.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="connectionName">
    /// The name of a connection string such as
    /// <c>http://a:2379,http://b:2379;User=app;Password=secret;Namespace=app/</c>.
    /// </param>
    /// <param name="configure">
    /// Changes the options last, for example <c>options => options with { RequestTimeout = TimeSpan.FromSeconds(2)
    /// }</c>.
    /// </param>
    /// <exception cref="InvalidOperationException">
    /// A client for this connection or service key is already registered.
    /// </exception>
    public static IServiceCollection AddEtcdClient(
        this IServiceCollection services, string connectionName = "etcd", Func<EtcdClientOptions, EtcdClientOptions>? configure = null) =>
        services.Add(new ClientRegistration(connectionName, Key: null), configure);

    /// <summary>
    /// Registers an additional client, which you inject with <c>[FromKeyedServices("NAME")] IEtcdClient</c>.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="connectionName">The name of the connection string, which is also the service key.</param>
    /// <param name="configure">Changes the options after the configuration has been applied.</param>
    /// <inheritdoc cref="AddEtcdClient"/>
    public static IServiceCollection AddKeyedEtcdClient(
        this IServiceCollection services, string connectionName, Func<EtcdClientOptions, EtcdClientOptions>? configure = null) =>
        services.Add(new ClientRegistration(connectionName, Key: connectionName), configure);

    /// <summary>Sets the timeout and tags of the health checks of the registered clients.</summary>
    /// <param name="services">The application's services.</param>
    /// <param name="configure">Changes the options.</param>
    /// <param name="connectionName">The name of one client's connection, or null for all clients.</param>
    public static IServiceCollection ConfigureEtcdHealthCheck(
        this IServiceCollection services, Action<EtcdHealthCheckOptions> configure, string? connectionName = null) =>
        services.Configure(connectionName, configure);

    private static IServiceCollection Add(this IServiceCollection services, ClientRegistration added, Func<EtcdClientOptions, EtcdClientOptions>? configure)
    {
        ArgumentException.ThrowIfNullOrEmpty(added.Name);
        ClientSettings.CheckName(added.Name);
        foreach (ServiceDescriptor service in services.Where(static service => !service.IsKeyedService))
        {
            if (service.ImplementationInstance is ClientRegistration known && (known.Key == added.Key || known.Name == added.Name))
            {
                throw new InvalidOperationException(
                    $"An etcd client for the connection \"{known.Name}\" is already registered. Register each "
                    + "connection once, and use AddKeyedEtcdClient for additional clients.");
            }
        }

        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, ConfigurationLog>());
        services.AddSingleton(added);
        services.AddKeyedSingleton(added.Key, (provider, _) =>
            FindReplacement(services, added.Key) ?? Create(provider, added.Name, configure));
        services.AddKeyedSingleton<IEtcdClient>(added.Key, (provider, _) => provider.GetRequiredKeyedService<EtcdClient>(added.Key));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, ClientStartCheck>());
        services.AddKeyedSingleton(added.Name, (provider, _) => new EtcdHealthCheck(
            provider.GetRequiredKeyedService<IEtcdClient>(added.Key), () => FindProblem(provider, added)));
        services.AddHealthChecks();
        services.AddOptions<HealthCheckServiceOptions>().Configure<IOptionsMonitor<EtcdHealthCheckOptions>>(
            (all, options) => all.Registrations.Add(EtcdHealthCheck.Describe(added.Name, options.Get(added.Name))));
        return services;
    }

    /// <summary>Returns why settings or an election that depend on a client do not work, or null.</summary>
    private static string? FindProblem(IServiceProvider services, ClientRegistration client) =>
        new ConnectionSources(services.GetService<IConfiguration>(), client.Name)
            .FindFailure(services.GetServices<ClientRegistration>().Select(static other => other.Name))
        ?? services.GetServices<ElectionStatus>().Where(election => election.ClientName == client.Key)
            .Select(static election => election.Denial).FirstOrDefault(static denial => denial is not null);

    /// <summary>
    /// Returns a view of the instance that a test registered as <see cref="IEtcdClient"/>, so that code that asks for
    /// <see cref="EtcdClient"/> uses it too. The container disposes the view, which leaves the test's client open.
    /// </summary>
    private static EtcdClient? FindReplacement(IServiceCollection services, string? key)
    {
        ServiceDescriptor? last = services.LastOrDefault(
            service => service.ServiceType == typeof(IEtcdClient) && Equals(service.ServiceKey, key));
        object? instance = key is null ? last?.ImplementationInstance : last?.KeyedImplementationInstance;
        return instance is EtcdClient client ? client.WithTimeout(client.Options.RequestTimeout) : null;
    }

    private static EtcdClient Create(IServiceProvider services, string name, Func<EtcdClientOptions, EtcdClientOptions>? configure)
    {
        var log = new ClientLog(services.GetRequiredService<ILoggerFactory>().CreateLogger("Netcd.Client"));
        EtcdClientOptions options = ClientSettings.Read(services.GetService<IConfiguration>(), name) with
        {
            OnRetry = log.OnRetry,
            OnFailure = log.OnFailure,
            OnBackgroundError = log.OnBackgroundError,
        };
        options = configure is null ? options : configure(options);
        var sources = new ConnectionSources(services.GetService<IConfiguration>(), name);
        sources.RequireSameKeys(options);
        EtcdClient client =
            EmbeddedMember.CreateClient(services, options, name) ?? ClientSettings.CreateClient(options, name);
        sources.ShareCredentials(options);
        return client;
    }
}
