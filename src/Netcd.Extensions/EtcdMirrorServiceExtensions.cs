using System.ComponentModel;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Extensions.Clients;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers mirrors as services.</summary>
public static class EtcdMirrorServiceExtensions
{
    /// <summary>
    /// Registers a singleton <see cref="EtcdMirror{T}"/> that connects in the background, so the host also starts while
    /// the cluster is down. The mirror is empty, and the health check reports it, until
    /// <see cref="EtcdMirror{T}.IsLoaded"/> is true. Requires <see cref="EtcdClientServiceExtensions.AddEtcdClient"/>.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="range">The keys, for example <c>EtcdKeys.Prefix("products/")</c>.</param>
    /// <param name="read">Converts an entry into the value that the mirror holds.</param>
    /// <param name="serviceKey">The key that distinguishes several mirrors of one type, or null.</param>
    /// <param name="clientName">The name of a client from <c>AddKeyedEtcdClient</c>, or null.</param>
    /// <exception cref="InvalidOperationException">Another mirror has this type and service key.</exception>
    public static IServiceCollection AddEtcdMirror<T>(
        this IServiceCollection services,
        KeyRange range,
        Func<EtcdEntry, T> read,
        object? serviceKey = null,
        string? clientName = null)
    {
        if (services.Any(other => other.ServiceType == typeof(EtcdMirror<T>) && Equals(other.ServiceKey, serviceKey)))
        {
            throw new InvalidOperationException(
                $"The mirror of \"{range.Start}\" would replace another EtcdMirror<{typeof(T).Name}>. Give each one "
                + "its own serviceKey, and inject them with [FromKeyedServices].");
        }

        return services
            .AddKeyedSingleton(
                serviceKey, (provider, _) => ClientRegistration.Find(provider, clientName).StartMirror(range, read))
            .AddSingleton<IHostedService>(
                provider => new MirrorStart(() => provider.GetRequiredKeyedService<EtcdMirror<T>>(serviceKey)));
    }

    /// <summary>Obsolete, because a string selects one key although it is usually meant as a prefix.</summary>
    [Obsolete("A string selects one key. Use EtcdKeys.Prefix for all keys that start with it, or EtcdKeys.One.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddEtcdMirror<T>(
        this IServiceCollection services,
        string key,
        Func<EtcdEntry, T> read,
        object? serviceKey = null,
        string? clientName = null) => services.AddEtcdMirror(EtcdKeys.One(key), read, serviceKey, clientName);
}
