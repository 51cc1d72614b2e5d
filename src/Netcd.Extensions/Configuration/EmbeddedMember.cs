using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Netcd.Client;

namespace Netcd.Extensions.Configuration;

/// <summary>Finds the member of <c>AddEmbeddedEtcd</c>. The other side is <c>Netcd.Embedded.EarlyStart</c>.</summary>
internal static class EmbeddedMember
{
    /// <summary>
    /// Returns a function that starts the member and waits for it up to a timeout, or null if there is no member. The
    /// function returns a client if the settings have no endpoints.
    /// </summary>
    public static Func<EtcdClientOptions, TimeSpan, IEtcdClient?>? Find(IConfigurationBuilder builder) => builder
        .Sources.OfType<IServiceProvider>()
        .Select(static source => source.GetService(typeof(Func<EtcdClientOptions, TimeSpan, IEtcdClient?>)))
        .OfType<Func<EtcdClientOptions, TimeSpan, IEtcdClient?>>()
        .FirstOrDefault();

    /// <summary>Returns an in-process client if the default connection has no endpoints, and otherwise null.</summary>
    public static EtcdClient? CreateClient(IServiceProvider services, EtcdClientOptions options, string name) =>
        options.Endpoints.Count == 0 && name.Equals("etcd", StringComparison.OrdinalIgnoreCase)
            ? services.GetService<Func<EtcdClientOptions, EtcdClient>>()?.Invoke(options)
            : null;

    /// <summary>Returns advice for an application that may add its member too late, or else an empty string.</summary>
    public static string Advice(IConfigurationBuilder builder) =>
        Find(builder) is not null || Type.GetType("Netcd.Embedded.EmbeddedEtcdMessages, Netcd.Embedded") is null ? ""
        : " To read from an embedded member, call builder.Services.AddEmbeddedEtcd before "
            + "builder.Configuration.AddEtcd, or set Optional.";
}
