using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Embedded;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Runs an embedded etcd member in a .NET host.</summary>
public static class EmbeddedEtcdServiceExtensions
{
    /// <summary>
    /// Adds an etcd member that starts and stops with the host. Hosted services that you add afterward start once the
    /// member serves clients. If the member fails or is removed from its cluster, the host stops. This also registers
    /// an in-process client as <see cref="IEtcdClient"/> and <see cref="EtcdClient"/>, unless one is already
    /// registered. If you call <c>Configuration.AddEtcd</c> afterward to read settings from this member, the member
    /// starts during that call.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="options">
    /// The member's settings. Unless they set a log, the member writes to the host's logger in the category
    /// <c>Netcd.Embedded</c>.
    /// </param>
    public static IServiceCollection AddEmbeddedEtcd(this IServiceCollection services, EmbeddedEtcdOptions options)
    {
        var early = new EarlyStart(options);
        HostBuilderContext? host = services.Where(static service => !service.IsKeyedService)
            .Select(static service => service.ImplementationInstance).OfType<HostBuilderContext>().LastOrDefault();
        (host?.Configuration as IConfigurationBuilder)?.Add(early);

        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<EmbeddedEtcdService>(provider, early));
        services.AddSingleton<IHostedService>(static provider => provider.GetRequiredService<EmbeddedEtcdService>());
        services.TryAddSingleton(static provider => provider.GetRequiredService<EmbeddedEtcdService>().CreateClient());
        services.TryAddSingleton<IEtcdClient>(static provider => provider.GetRequiredService<EtcdClient>());

        // Netcd.Extensions does not reference this package, and finds the member through this function.
        services.AddSingleton<Func<EtcdClientOptions, EtcdClient>>(
            static provider => provider.GetRequiredService<EmbeddedEtcdService>().CreateClient);
        return services;
    }
}
