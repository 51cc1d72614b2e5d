using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace Netcd.Extensions.Configuration;

/// <summary>Shows the application's configuration as it would be with other settings in one source.</summary>
internal sealed class ConfigurationPreview : IDisposable
{
    private readonly EtcdConfigurationSource _source;
    private readonly IConfigurationRoot _others;

    /// <summary>The sources of a plain builder, or null for a builder that is a configuration itself.</summary>
    private readonly IConfigurationSource[]? _sources;

    public ConfigurationPreview(IConfigurationBuilder builder, EtcdConfigurationSource source)
    {
        _source = source;
        if (builder is IConfigurationRoot manager)
        {
            _others = manager;
        }
        else
        {
            // A plain builder does not reveal the providers that it builds, so the preview needs its own.
            (_others, _sources) = (LocalSources.Load(builder), [.. builder.Sources]);
        }
    }

    /// <summary>Returns a token that fires when a provider changes its settings, or when one is added.</summary>
    public IChangeToken GetReloadToken() => _sources is null
        ? _others.GetReloadToken()
        : new CompositeChangeToken([.. Providers().Select(static provider => provider.GetReloadToken())]);

    /// <summary>Returns the configuration with these settings. Disposing it does not affect the application.</summary>
    public ConfigurationRoot With(IDictionary<string, string?> settings) => Combine(settings, static _ => true);

    /// <summary>Returns it as a starting host sees it, which has not loaded all later sources yet.</summary>
    public ConfigurationRoot AtStartWith(IDictionary<string, string?> settings) =>
        Combine(settings, later => _sources is not null && later is not EtcdConfigurationProvider);

    /// <summary>Loads its own providers again, which a reload of the application's configuration misses.</summary>
    public void Reload()
    {
        if (_sources is not null)
        {
            _others.Reload();
        }
    }

    public void Dispose()
    {
        if (_sources is not null)
        {
            (_others as IDisposable)?.Dispose();
        }
    }

    private ConfigurationRoot Combine(IDictionary<string, string?> settings, Func<IConfigurationProvider, bool> keeps)
    {
        // A manager lists a provider only after its first load, so this source may be missing.
        List<IConfigurationProvider> providers = Providers();
        bool IsOther(IConfigurationProvider provider) =>
            !(provider is EtcdConfigurationProvider etcd && ReferenceEquals(etcd.Source, _source));
        return new ConfigurationRoot(
        [
            .. providers.TakeWhile(IsOther).Select(static earlier => new Borrowed(earlier)),
            new Proposed(settings),
            .. providers.SkipWhile(IsOther).Skip(1).Where(keeps).Select(static later => new Borrowed(later)),
        ]);
    }

    private List<IConfigurationProvider> Providers()
    {
        if (_sources is null)
        {
            return [.. _others.Providers];
        }

        var local = new Queue<IConfigurationProvider>(_others.Providers);
        var providers = new List<IConfigurationProvider>();
        foreach (IConfigurationSource source in _sources)
        {
            providers.Add(source is EtcdConfigurationSource etcd ? etcd.Provider! : local.Dequeue());
        }

        return providers;
    }

    private sealed class Proposed : ConfigurationProvider
    {
        public Proposed(IDictionary<string, string?> settings) =>
            Data = new Dictionary<string, string?>(settings, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Reads a provider that a configuration root would otherwise load again and dispose.</summary>
    private sealed class Borrowed(IConfigurationProvider provider) : ConfigurationProvider
    {
        public override bool TryGet(string key, out string? value) => provider.TryGet(key, out value);

        public override IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath) =>
            provider.GetChildKeys(earlierKeys, parentPath);
    }
}
