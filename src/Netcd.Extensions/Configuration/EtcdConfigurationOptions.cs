using Microsoft.Extensions.Configuration;
using Netcd.Client;

namespace Netcd.Extensions.Configuration;

/// <summary>The options of a configuration source that reads from etcd.</summary>
public sealed class EtcdConfigurationOptions
{
    /// <summary>
    /// The name of the connection string and section with the client's settings. The default is <c>etcd</c>.
    /// </summary>
    public string ConnectionName { get; set; } = "etcd";

    /// <summary>
    /// Creates the client instead of <see cref="ConnectionName"/>. The client is disposed with the configuration.
    /// </summary>
    public Func<IEtcdClient>? Client { get; set; }

    /// <summary>
    /// Whether the application may start if the settings cannot be read. They are then applied as soon as the cluster
    /// responds.
    /// </summary>
    public bool Optional { get; set; }

    /// <summary>Whether changes in etcd are applied while the application runs. The default is true.</summary>
    public bool ReloadOnChange { get; set; } = true;

    /// <summary>How long loading or reloading waits for the cluster. The default is 10 seconds.</summary>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The path of a file that keeps a copy of the settings, or null. The application starts with this copy if the
    /// settings cannot be read, are lost or fail <see cref="Validate"/>. The file contains any secrets in the settings,
    /// so on Unix only its owner can read it. Each source needs its own file.
    /// </summary>
    public string? LastGoodCopy { get; set; }

    /// <summary>
    /// Receives the whole configuration as it would be with this source's new settings, and throws if that is invalid.
    /// Such settings are neither applied nor saved. If this is null, all settings apply, as those of a JSON file do.
    /// </summary>
    /// <remarks>
    /// It is called on any thread for each change, and for the first load, which sees only the sources that have been
    /// loaded before this one. The exception's message is not reported, because it may quote a secret.
    /// </remarks>
    public Action<IConfiguration>? Validate { get; set; }

    /// <summary>
    /// Called on any thread for a problem that does not stop the application, such as a start from the copy, an invalid
    /// value or a revoked permission. It must not throw. An application that calls <c>AddEtcdClient</c> also logs these
    /// problems. If this is null and there is no such log yet, they are written to standard error.
    /// </summary>
    public Action<string>? OnProblem { get; set; }
}
