using Netcd.Extensions.Configuration;

namespace Microsoft.Extensions.Configuration;

/// <summary>Adds configuration sources that read from etcd.</summary>
public static class EtcdConfigurationExtensions
{
    /// <summary>
    /// Adds the keys below a prefix as settings. With <c>AddEtcd("app/")</c>, the key
    /// <c>app/Logging/LogLevel/Default</c> is the setting <c>Logging:LogLevel:Default</c>. Both slashes and colons
    /// separate sections. Changes apply immediately, and those of one transaction apply together.
    /// </summary>
    /// <param name="builder">
    /// The configuration builder. The sources that it already has supply the connection settings.
    /// </param>
    /// <param name="prefix">The prefix. A slash is appended unless it is empty or ends with a slash or colon.</param>
    /// <param name="configure">Changes the source's options.</param>
    /// <exception cref="InvalidOperationException">
    /// The connection settings are invalid, or another source has the same last good copy.
    /// </exception>
    /// <exception cref="InvalidDataException">
    /// When the configuration is loaded, the settings cannot be read in time or are invalid, and there is no fallback.
    /// </exception>
    public static IConfigurationBuilder AddEtcd(this IConfigurationBuilder builder, string prefix, Action<EtcdConfigurationOptions>? configure = null) =>
        builder.Add(EtcdConfigurationSource.Create(builder, prefix.Length == 0 || prefix[^1] is '/' or ':' ? prefix : prefix + "/", isFile: false, configure));

    /// <summary>Adds one key whose value is a JSON document, such as an <c>appsettings.json</c>.</summary>
    /// <param name="builder">
    /// The configuration builder. The sources that it already has supply the connection settings.
    /// </param>
    /// <param name="key">The key.</param>
    /// <param name="configure">Changes the source's options.</param>
    /// <inheritdoc cref="AddEtcd"/>
    public static IConfigurationBuilder AddEtcdJson(this IConfigurationBuilder builder, string key, Action<EtcdConfigurationOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return builder.Add(EtcdConfigurationSource.Create(builder, key, isFile: true, configure));
    }
}
