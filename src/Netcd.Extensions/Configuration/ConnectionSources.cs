using Microsoft.Extensions.Configuration;
using Netcd.Client;

namespace Netcd.Extensions.Configuration;

/// <summary>
/// The configuration sources that share a connection name with a registered client. They have clients of their own,
/// because they are loaded before any service exists.
/// </summary>
internal sealed class ConnectionSources(IConfiguration? configuration, string name)
{
    private IEnumerable<EtcdConfigurationProvider> Providers => ProvidersOf(configuration)
        .Where(provider => provider.Source.Options.ConnectionName.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the reason why a source does not follow the cluster, or null.</summary>
    public string? FindFailure() =>
        Providers.Select(static provider => provider.Failure).FirstOrDefault(static failure => failure is not null);

    /// <summary>Lets the sources log in as the registered client does, if its credentials can change.</summary>
    public void ShareCredentials(EtcdClientOptions client)
    {
        if (client is { PasswordProvider: null, TokenProvider: null })
        {
            return;
        }

        foreach (EtcdConfigurationProvider provider in Providers.Where(static p => p.Source.Options.Client is null))
        {
            // A source that logs in as another user keeps its own credentials.
            provider.Reconnect(own => own.User is not null && own.User != client.User ? own : own with
            {
                User = client.User,
                PasswordProvider = client.PasswordProvider,
                TokenProvider = client.TokenProvider,
            });
        }
    }

    private static IEnumerable<EtcdConfigurationProvider> ProvidersOf(IConfiguration? configuration) =>
        (configuration as IConfigurationRoot)?.Providers.SelectMany(static provider => provider switch
        {
            EtcdConfigurationProvider own => [own],
            ChainedConfigurationProvider chained => ProvidersOf(chained.Configuration),
            _ => [],
        }) ?? [];
}
