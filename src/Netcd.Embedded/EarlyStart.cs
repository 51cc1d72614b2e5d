using Microsoft.Extensions.Configuration;
using Netcd.Client;

namespace Netcd.Embedded;

/// <summary>
/// Starts a host's member early if <c>Configuration.AddEtcd</c> reads from it, which happens before any service exists.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Netcd.Extensions and this package do not reference each other. This class is therefore a configuration source
/// without settings, which Netcd.Extensions finds and asks for <see cref="Connect"/>. The builder's properties cannot
/// serve that purpose, because changing them reloads every source.
/// </remarks>
internal sealed class EarlyStart(EmbeddedEtcdOptions options) : IConfigurationSource, IServiceProvider
{
    private readonly Lock _gate = new();
    private MemberLaunch? _launch;
    private bool _isHosted;
    private int _providers;

    /// <summary>Gives the member to a host, which must stop it. Starts it unless the configuration has.</summary>
    public MemberLaunch HandOver()
    {
        lock (_gate)
        {
            _launch = _launch is null || _isHosted ? new MemberLaunch(options) : _launch;
            _isHosted = true;
            return _launch;
        }
    }

    /// <inheritdoc/>
    public IConfigurationProvider Build(IConfigurationBuilder builder)
    {
        lock (_gate)
        {
            _providers++;
            return new Provider(this);
        }
    }

    /// <inheritdoc/>
    public object? GetService(Type serviceType) =>
        serviceType == typeof(Func<EtcdClientOptions, TimeSpan, IEtcdClient?>)
            ? new Func<EtcdClientOptions, TimeSpan, IEtcdClient?>(Connect)
            : null;

    private static string PortOf(string url) => url[(url.LastIndexOf(':') + 1)..].TrimEnd('/', ' ');

    /// <summary>Starts the member if a client with these settings may need it, and waits up to the timeout.</summary>
    /// <returns>An in-process client, or null if the settings have endpoints of their own.</returns>
    private EtcdClient? Connect(EtcdClientOptions client, TimeSpan timeout)
    {
        // Only ports are compared, because a host has many names and an unnecessary early start does no harm.
        IEnumerable<string> ports = (options.ClientUrl?.Split(',') ?? []).Select(PortOf);
        if (client.Endpoints.Count > 0 && !client.Endpoints.Select(PortOf).Intersect(ports).Any())
        {
            return null;
        }

        Task<EmbeddedEtcd> started;
        lock (_gate)
        {
            started = (_launch ??= new MemberLaunch(options)).Started;
        }

        if (Task.WaitAny([started], timeout) == 0)
        {
            // This throws the reason if the start has failed.
            started.GetAwaiter().GetResult();
        }

        return client.Endpoints.Count == 0 ? EmbeddedEtcd.ClientOf(client, () => started) : null;
    }

    /// <summary>
    /// Stops a member whose host is disposed without having started. A configuration that only rebuilds its providers
    /// creates the new ones before it disposes the old ones.
    /// </summary>
    private void OnProviderDisposed()
    {
        lock (_gate)
        {
            if (--_providers == 0 && !_isHosted && _launch is { } abandoned)
            {
                _launch = null;
                Task.Run(abandoned.StopAsync).GetAwaiter().GetResult();
            }
        }
    }

    private sealed class Provider(EarlyStart source) : ConfigurationProvider, IDisposable
    {
        public void Dispose() => source.OnProviderDisposed();
    }
}
