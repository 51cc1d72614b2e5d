using System.Collections.Frozen;
using System.Net.Security;
using System.Security.Authentication;
using Netcd.Rpc.Certificates;
using Netcd.Server.Hosting;
using static System.Net.Security.TlsCipherSuite;

namespace Netcd.Server.Tls;

/// <summary>Versions and cipher suites from their names in Go.</summary>
internal static class TlsProtocolChoice
{
    private const string Tls13 = "TLS1.3";
    private const string Tls12 = "TLS1.2";

    /// <summary>The suites for TLS 1.2 that etcd knows, in Go's order of preference.</summary>
    private static readonly TlsCipherSuite[] ByStrength =
    [
        .. DefaultCipherSuites.Tls12,
        TLS_RSA_WITH_AES_128_GCM_SHA256, TLS_RSA_WITH_AES_256_GCM_SHA384,
        TLS_RSA_WITH_AES_128_CBC_SHA, TLS_RSA_WITH_AES_256_CBC_SHA,
        TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA, TLS_RSA_WITH_3DES_EDE_CBC_SHA,
        TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256, TLS_RSA_WITH_AES_128_CBC_SHA256,
        TLS_ECDHE_ECDSA_WITH_RC4_128_SHA, TLS_ECDHE_RSA_WITH_RC4_128_SHA, TLS_RSA_WITH_RC4_128_SHA,
    ];

    /// <summary>All suites by name, including two shorter names that Go has kept from earlier releases.</summary>
    private static readonly FrozenDictionary<string, TlsCipherSuite> Suites = ByStrength
        .Concat(DefaultCipherSuites.Tls13)
        .Select(static suite => (Name: suite.ToString(), Suite: suite))
        .Append((Name: "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", Suite: TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256))
        .Append((Name: "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", Suite: TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256))
        .ToFrozenDictionary(static each => each.Name, static each => each.Suite, StringComparer.Ordinal);

    /// <summary>The versions a port speaks.</summary>
    public static SslProtocols Versions(TlsOptions options) =>
        (options.MinVersion == Tls13 ? SslProtocols.None : SslProtocols.Tls12) | (options.MaxVersion == Tls12 ? SslProtocols.None : SslProtocols.Tls13);

    /// <summary>Returns the named suites, the strongest first, and those of TLS 1.3. Null if none is named.</summary>
    /// <exception cref="InvalidDataException">A name is not known.</exception>
    public static CipherSuitesPolicy? CipherSuites(TlsOptions options)
    {
        string[] names = options.CipherSuites.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (names.Length == 0)
        {
            return null;
        }

        IEnumerable<TlsCipherSuite> chosen = names.Select(static name => Suites.TryGetValue(name, out TlsCipherSuite suite) ? suite : throw new InvalidDataException($"unexpected TLS cipher suite \"{name}\""));
        if (OperatingSystem.IsWindows())
        {
            throw new InvalidDataException(
                "--cipher-suites is not supported on Windows, where the operating system chooses the cipher suites");
        }

        return new CipherSuitesPolicy(
            [.. DefaultCipherSuites.AllowedBySystem(DefaultCipherSuites.Tls13), .. ByStrength.Intersect(chosen)]);
    }
}
