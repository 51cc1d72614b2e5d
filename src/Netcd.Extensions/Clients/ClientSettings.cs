using System.Globalization;
using System.Security.Cryptography;
using Microsoft.Extensions.Configuration;
using Netcd.Client;

namespace Netcd.Extensions.Clients;

/// <summary>
/// Reads the settings of a client from the configuration: the section with the name of the connection, and above it the connection string. Whatever is
/// there must be known and readable.
/// </summary>
internal static class ClientSettings
{
    private const string Endpoints = nameof(EtcdClientOptions.Endpoints);

    // Written out, not bound by reflection: this works in native programs, and finds what is misspelt.
    private static readonly SortedDictionary<string, Func<EtcdClientOptions, string, EtcdClientOptions>> Settings = new(StringComparer.OrdinalIgnoreCase)
    {
        [Endpoints] = static (o, text) => o with { Endpoints = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) },
        [nameof(EtcdClientOptions.SyncInterval)] = static (o, text) => o with { SyncInterval = text.Length == 0 ? null : Time(text) },
        [nameof(EtcdClientOptions.RequestTimeout)] = static (o, text) => o with { RequestTimeout = text.Length == 0 ? null : Time(text) },
        [nameof(EtcdClientOptions.DialTimeout)] = static (o, text) => o with { DialTimeout = Time(text) },
        [nameof(EtcdClientOptions.KeepAliveTime)] = static (o, text) => o with { KeepAliveTime = Time(text) },
        [nameof(EtcdClientOptions.KeepAliveTimeout)] = static (o, text) => o with { KeepAliveTimeout = Time(text) },
        [nameof(EtcdClientOptions.KeepAliveWithoutCalls)] = static (o, text) => o with { KeepAliveWithoutCalls = bool.Parse(text) },
        [nameof(EtcdClientOptions.User)] = static (o, text) => o with { User = text },
        [nameof(EtcdClientOptions.Password)] = static (o, text) => o with { Password = text },
        [nameof(EtcdClientOptions.Token)] = static (o, text) => o with { Token = text },
        [nameof(EtcdClientOptions.Namespace)] = static (o, text) => o with { Namespace = text },
        [nameof(EtcdClientOptions.MaxSendBytes)] = static (o, text) => o with { MaxSendBytes = int.Parse(text, CultureInfo.InvariantCulture) },
        [nameof(EtcdClientOptions.MaxReceiveBytes)] = static (o, text) => o with { MaxReceiveBytes = int.Parse(text, CultureInfo.InvariantCulture) },
        [OfTls(nameof(EtcdTlsOptions.CaFile))] = static (o, text) => o with { Tls = Tls(o) with { CaFile = text } },
        [OfTls(nameof(EtcdTlsOptions.CertFile))] = static (o, text) => o with { Tls = Tls(o) with { CertFile = text } },
        [OfTls(nameof(EtcdTlsOptions.KeyFile))] = static (o, text) => o with { Tls = Tls(o) with { KeyFile = text } },
        [OfTls(nameof(EtcdTlsOptions.PfxFile))] = static (o, text) => o with { Tls = Tls(o) with { PfxFile = text } },
        [OfTls(nameof(EtcdTlsOptions.PfxPassword))] =
            static (o, text) => o with { Tls = Tls(o) with { PfxPassword = text } },
        [OfTls(nameof(EtcdTlsOptions.CertThumbprint))] =
            static (o, text) => o with { Tls = Tls(o) with { CertThumbprint = text } },
        [OfTls(nameof(EtcdTlsOptions.ServerName))] = static (o, text) => o with { Tls = Tls(o) with { ServerName = text } },
        [OfTls(nameof(EtcdTlsOptions.InsecureSkipVerify))] = static (o, text) => o with { Tls = Tls(o) with { InsecureSkipVerify = bool.Parse(text) } },
    };

    /// <summary>What can be set.</summary>
    public static IEnumerable<string> Names => Settings.Keys;

    /// <summary>Reads the settings.</summary>
    /// <param name="configuration">The configuration; null: there is none.</param>
    /// <param name="name">Name of the connection.</param>
    /// <exception cref="InvalidOperationException">A setting is not known or cannot be read; names its key.</exception>
    public static EtcdClientOptions Read(IConfiguration? configuration, string name)
    {
        CheckName(name);
        var options = new EtcdClientOptions();
        if (configuration is null)
        {
            return options;
        }

        IConfigurationSection section = configuration.GetSection(name);
        if (section.Value is { Length: > 0 })
        {
            throw new InvalidOperationException(
                $"The configuration key \"{name}\" must be a section with etcd client settings. To set only the "
                + $"endpoints, use ConnectionStrings:{name}.");
        }

        foreach (IConfigurationSection setting in section.GetChildren())
        {
            foreach ((string key, string value) in Flatten(setting, setting.Key))
            {
                options = Set(options, key, value, $"{name}:{key}");
            }
        }

        string source = $"ConnectionStrings:{name}";
        bool followsSecret = false;
        foreach ((string key, string value) in ConnectionString.Read(configuration.GetConnectionString(name), source))
        {
            // An unknown key may be a part of a URL with credentials, or the rest of an unquoted password.
            bool isWord = key.Replace("tls:", "", StringComparison.OrdinalIgnoreCase).All(char.IsAsciiLetter);
            string what = Settings.ContainsKey(key) || (isWord && !followsSecret)
                ? $"\"{key}\""
                : "A key (not shown, because it may be a part of a password)";
            options = Set(options, key, value, $"{what} in {source}");
            followsSecret = key.EndsWith("Password", StringComparison.OrdinalIgnoreCase)
                || key.Equals("Token", StringComparison.OrdinalIgnoreCase);
        }

        return options;
    }

    /// <summary>Refuses a connection string in place of its name, because errors and logs show the name.</summary>
    /// <exception cref="ArgumentException">The name looks like a connection string.</exception>
    public static void CheckName(string name)
    {
        if (name.Contains("://", StringComparison.Ordinal) || name.AsSpan().ContainsAny('@', ';', '='))
        {
            throw new ArgumentException(
                "The connection name looks like a connection string. Put that into the configuration, for example as "
                + "ConnectionStrings:etcd, and pass its name, \"etcd\".");
        }
    }

    /// <summary>Makes the client.</summary>
    /// <exception cref="InvalidOperationException">The endpoints are missing or wrong; says what to write.</exception>
    public static EtcdClient CreateClient(EtcdClientOptions options, string name)
    {
        if (options.Endpoints.Count == 0)
        {
            throw new InvalidOperationException(
                $"The etcd client \"{name}\" has no endpoint. Set ConnectionStrings:{name} (environment variable "
                + $"ConnectionStrings__{name}), for example to \"http://127.0.0.1:2379\".");
        }

        try
        {
            if (options.Endpoints.Any(static url => !url.StartsWith("http://", StringComparison.OrdinalIgnoreCase)))
            {
                // The client would not load its certificates before the first call.
                options.Tls?.ToHttp("localhost");
            }

            return new EtcdClient(options);
        }
        catch (Exception e) when (e is IOException or CryptographicException)
        {
            throw new InvalidOperationException(
                $"The etcd client \"{name}\" cannot use its TLS settings ({name}:Tls): {e.Message}", e);
        }
        catch (ArgumentException e)
        {
            throw new InvalidOperationException(
                $"The etcd client \"{name}\" cannot use its settings (ConnectionStrings:{name}, section {name}): "
                + e.Message,
                e);
        }
    }

    /// <summary>The settings of a section by their names; a list becomes one text.</summary>
    private static IEnumerable<(string Key, string Value)> Flatten(IConfigurationSection setting, string key)
    {
        IConfigurationSection[] children = [.. setting.GetChildren()];
        return children.Length == 0 ? [(key, setting.Value ?? "")]
            : key.Equals(Endpoints, StringComparison.OrdinalIgnoreCase) ? [(key, string.Join(',', children.Select(static child => child.Value)))]
            : children.SelectMany(child => Flatten(child, $"{key}:{child.Key}"));
    }

    private static EtcdClientOptions Set(EtcdClientOptions options, string key, string value, string where)
    {
        if (!Settings.TryGetValue(key, out Func<EtcdClientOptions, string, EtcdClientOptions>? set))
        {
            throw new InvalidOperationException(
                $"{where} is not an etcd client setting. The settings are: {string.Join(", ", Names)}");
        }

        try
        {
            return set(options, value);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            // After a wrong separator, the value includes the next setting, which may be the password.
            throw value.Contains('=')
                ? new InvalidOperationException($"{where} is not valid. Separate settings with semicolons.")
                : new InvalidOperationException($"{where}: {e.Message}", e);
        }
    }

    private static string OfTls(string name) => $"{nameof(EtcdClientOptions.Tls)}:{name}";

    private static EtcdTlsOptions Tls(EtcdClientOptions options) => options.Tls ?? new EtcdTlsOptions();

    /// <summary>A time span; a number alone would be days.</summary>
    private static TimeSpan Time(string text) =>
        text.Contains(':') && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time)
            ? time
            : throw new FormatException($"\"{text}\" is not a time span. Write five seconds as 00:00:05.");
}
