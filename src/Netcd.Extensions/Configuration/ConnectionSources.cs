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
    /// <param name="registered">The names of all clients. Sources with other names have no other check.</param>
    public string? FindFailure(IEnumerable<string> registered) => Providers
        .Concat(ProvidersOf(configuration).Where(
            provider => !registered.Contains(provider.Source.Options.ConnectionName, StringComparer.OrdinalIgnoreCase)))
        .Select(static provider => provider.Failure)
        .FirstOrDefault(static failure => failure is not null);

    /// <summary>
    /// Refuses a client that addresses other keys than a source has read. Switching the source over would come too
    /// late, because the application may already have used the wrong settings.
    /// </summary>
    /// <exception cref="InvalidOperationException">The namespaces differ, or no endpoint is in common.</exception>
    public void RequireSameKeys(EtcdClientOptions client)
    {
        foreach (EtcdConfigurationSource source in Providers.Select(static provider => provider.Source))
        {
            string? difference = source.Connection is not { } own ? null
                : own.Namespace != client.Namespace ? "another Namespace"
                : own.Endpoints.Count + client.Endpoints.Count > 0 && !Addresses(own).Overlaps(Addresses(client))
                    ? "other Endpoints"
                : null;
            if (difference is not null)
            {
                throw new InvalidOperationException(
                    $"The configuration \"{source.Key}\" was loaded with {difference} than the etcd client \"{name}\" "
                    + "has, because it is loaded before the code in AddEtcdClient runs. Put that setting into "
                    + $"ConnectionStrings:{name} before you call AddEtcd. If the difference is intended, give the "
                    + "source its own ConnectionName or Client.");
            }
        }

        static HashSet<string> Addresses(EtcdClientOptions options) =>
            new(options.Endpoints.Select(url => url.Split("://")[^1].TrimEnd('/')), StringComparer.OrdinalIgnoreCase);
    }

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

    /// <summary>Returns the providers of all connections, including those of chained configurations.</summary>
    public static IEnumerable<EtcdConfigurationProvider> ProvidersOf(IConfiguration? configuration) =>
        (configuration as IConfigurationRoot)?.Providers.SelectMany(static provider => provider switch
        {
            EtcdConfigurationProvider own => [own],
            ChainedConfigurationProvider chained => ProvidersOf(chained.Configuration),
            _ => [],
        }) ?? [];
}
