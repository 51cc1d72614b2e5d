using Microsoft.Extensions.Configuration;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Extensions.Clients;

namespace Netcd.Extensions.Configuration;

/// <summary>A prefix or a file in etcd as a part of the configuration.</summary>
/// <param name="Key">The prefix, or the key of the file.</param>
/// <param name="IsFile">Whether it is one key with a JSON file.</param>
/// <param name="Options">How it is read.</param>
/// <param name="Connect">Creates the client. Its argument changes the options that were read.</param>
internal sealed record EtcdConfigurationSource(
    string Key, bool IsFile, EtcdConfigurationOptions Options,
    Func<Func<EtcdClientOptions, EtcdClientOptions>, IEtcdClient> Connect) : IConfigurationSource
{
    /// <summary>The provider that was built last, or null.</summary>
    public IConfigurationProvider? Provider { get; private set; }

    /// <summary>A sentence to add to the error if the cluster cannot be reached, or an empty string.</summary>
    public string Advice { get; private init; } = "";

    /// <summary>The settings of the source's client, or null if the application creates that client.</summary>
    public EtcdClientOptions? Connection { get; private init; }

    /// <summary>The keys to read.</summary>
    public KeyRange Range => IsFile ? EtcdKeys.One(Key) : EtcdKeys.Prefix(Key);

    /// <summary>The beginning of each message about this source.</summary>
    public string Subject => $"The configuration \"{Key}\"";

    /// <summary>Describes a part of the configuration.</summary>
    /// <param name="builder">The configuration so far, which tells where the cluster is.</param>
    /// <param name="key">The prefix, or the key of the file.</param>
    /// <param name="isFile">Whether it is one key with a JSON file.</param>
    /// <param name="configure">Changes how it is read.</param>
    /// <exception cref="InvalidOperationException">The connection is configured wrongly.</exception>
    public static EtcdConfigurationSource Create(IConfigurationBuilder builder, string key, bool isFile, Action<EtcdConfigurationOptions>? configure)
    {
        var options = new EtcdConfigurationOptions();
        configure?.Invoke(options);
        if (options.LastGoodCopy is { } path && builder.Sources.OfType<EtcdConfigurationSource>().FirstOrDefault(
            other => other.Options.LastGoodCopy is { } used && Path.GetFullPath(used) == Path.GetFullPath(path))
            is { } owner)
        {
            throw new InvalidOperationException(
                $"{owner.Subject} already uses {path} as its LastGoodCopy. Give \"{key}\" a file of its own.");
        }

        EtcdClientOptions? connection = options.Client is null ? ReadConnection(builder, options.ConnectionName) : null;
        return new EtcdConfigurationSource(
            key, isFile, options, connection is null ? _ => options.Client!() : ConnectTo(builder, options, connection))
        {
            Connection = connection,
            Advice = options.Client is null ? EmbeddedMember.Advice(builder) : "",
        };
    }

    public IConfigurationProvider Build(IConfigurationBuilder builder) => Provider = new EtcdConfigurationProvider(
        this, Options.Validate is { } validate ? new SettingsValidator(validate, new(builder, this)) : null);

    /// <summary>Turns keys and values into settings.</summary>
    /// <exception cref="InvalidDataException">The file is missing or invalid.</exception>
    public Dictionary<string, string?> Convert(IReadOnlyDictionary<string, string> entries) =>
        !IsFile ? SettingsReader.ReadKeys(entries, Key)
        : entries.TryGetValue(Key, out string? json) ? SettingsReader.ReadFile(json)
        : Options.Optional ? []
        : throw new InvalidDataException("the key does not exist");

    private static EtcdClientOptions ReadConnection(IConfigurationBuilder builder, string name)
    {
        if (builder is IConfiguration ready)
        {
            return ClientSettings.Read(ready, name);
        }

        // What comes from etcd does not tell where etcd is, and would be read twice.
        IConfigurationRoot soFar = LocalSources.Load(builder);
        using (soFar as IDisposable)
        {
            return ClientSettings.Read(soFar, name);
        }
    }

    private static Func<Func<EtcdClientOptions, EtcdClientOptions>, IEtcdClient> ConnectTo(
        IConfigurationBuilder builder, EtcdConfigurationOptions given, EtcdClientOptions options)
    {
        string name = given.ConnectionName;

        // A connection with another name and no endpoint is a mistake, and does not mean the embedded member.
        bool mayBeEmbedded = options.Endpoints.Count > 0 || name.Equals("etcd", StringComparison.OrdinalIgnoreCase);
        var embedded = mayBeEmbedded ? EmbeddedMember.Find(builder) : null;
        return change => embedded?.Invoke(change(options), given.StartTimeout)
            ?? ClientSettings.CreateClient(change(options), name);
    }
}
