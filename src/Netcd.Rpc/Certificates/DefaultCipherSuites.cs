using System.Buffers.Binary;
using System.ComponentModel;
using System.Net.Security;
using System.Security.Authentication;
using static System.Net.Security.TlsCipherSuite;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// Keeps openssl.cnf from enabling suites without forward secrecy. An explicit list makes .NET give up its cached
/// contexts and session resumption, so one is used only where the system's own list is weak. It then has the suites
/// that both Go and the system allow.
/// </summary>
internal static class DefaultCipherSuites
{
    /// <summary>The suites of TLS 1.3, which cannot be chosen in Go.</summary>
    public static readonly TlsCipherSuite[] Tls13 =
        [TLS_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384, TLS_CHACHA20_POLY1305_SHA256];

    /// <summary>Go's default suites for TLS 1.2, the strongest first.</summary>
    public static readonly TlsCipherSuite[] Tls12 =
    [
        TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
        TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
        TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
        TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA,
        TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA,
    ];

    private const TlsCipherSuite RenegotiationSignal = (TlsCipherSuite)0xFF;

    private static readonly TlsCipherSuite[] Aead = [.. Tls13, .. Tls12[..6]];

    private static readonly TlsCipherSuite[] Cbc =
    [
        .. Tls12[6..], TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256,
        TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384, TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384,
    ];

    private static readonly Lazy<TlsCipherSuite[]> OfSystem = new(OfferedBySystem);

    private static readonly Lazy<bool> IsSystemStrong = new(static () => IsStrong(OfSystem.Value));

    /// <summary>The policy for a connection without configured suites. Null leaves the choice to the system.</summary>
    public static CipherSuitesPolicy? Policy => OperatingSystem.IsLinux() && !IsSystemStrong.Value
        ? field ??= new(AllowedBySystem([.. Tls13, .. Tls12]))
        : null;

    /// <summary>Leaves out the suites that the system has disabled, if that can be determined.</summary>
    public static IEnumerable<TlsCipherSuite> AllowedBySystem(TlsCipherSuite[] suites) =>
        OperatingSystem.IsLinux() && OfSystem.Value is [_, ..] allowed ? suites.Intersect(allowed) : suites;

    /// <summary>Returns whether all suites have forward secrecy, and those with CBC come last.</summary>
    public static bool IsStrong(IReadOnlyList<TlsCipherSuite> suites) =>
        suites.Count > 0
        && suites.Where(static suite => suite != RenegotiationSignal).SkipWhile(Aead.Contains).All(Cbc.Contains);

    /// <summary>Reads the list from a ClientHello, because .NET has no API for it. Empty if that fails.</summary>
    public static TlsCipherSuite[] OfferedBySystem()
    {
        using var sent = new MemoryStream();
        try
        {
            using var client = new SslStream(sent, leaveInnerStreamOpen: true);
            client.AuthenticateAsClient(new SslClientAuthenticationOptions
            {
                TargetHost = "",
                AllowTlsResume = false,

                // Flags can enable a version that the system disables, so the suites of both versions are needed.
                EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            });
        }
        catch (Exception e) when (e is IOException or AuthenticationException or Win32Exception)
        {
            // The handshake always ends here, because no server responds.
        }

        // The headers of the record and the message, the version and the random bytes precede the session ID.
        const int SessionId = 5 + 4 + 2 + 32;
        byte[] hello = sent.ToArray();
        int list = hello.Length > SessionId ? SessionId + 1 + hello[SessionId] + 2 : int.MaxValue;
        int size = list <= hello.Length ? BinaryPrimitives.ReadUInt16BigEndian(hello.AsSpan(list - 2)) : 0;
        return [.. hello.Skip(list).Take(size).Chunk(2).Select(static id => (TlsCipherSuite)((id[0] << 8) | id[^1]))];
    }
}
