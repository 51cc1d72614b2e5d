using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Telemetry.Logging;

namespace Netcd.Client;

/// <summary>
/// The TLS settings of a client. Files are read for the first connection, and again for a later one if they have
/// changed. A PEM block or a changed file that cannot be used is skipped, and reported to
/// <see cref="EtcdClientOptions.OnBackgroundError"/>. Set at most one source for the client certificate.
/// </summary>
public sealed record EtcdTlsOptions
{
    /// <summary>
    /// A PEM file with the root or intermediate CAs that the server's certificate is verified against. If this and
    /// <see cref="CaCertificates"/> are null, the system's CAs are used.
    /// </summary>
    public string? CaFile { get; init; }

    /// <summary>A PEM file with the client certificate, followed by any intermediate CAs.</summary>
    public string? CertFile { get; init; }

    /// <summary>
    /// A PEM file with the private key of <see cref="CertFile"/>, or null if the key is in that file.
    /// </summary>
    public string? KeyFile { get; init; }

    /// <summary>
    /// CA certificates in memory that the server's certificate is verified against, in addition to those in
    /// <see cref="CaFile"/>. If either is set, the system's CAs are not trusted.
    /// </summary>
    public X509Certificate2Collection? CaCertificates { get; init; }

    /// <summary>A PKCS #12 file with the client certificate, its private key and any intermediate CAs.</summary>
    public string? PfxFile { get; init; }

    /// <summary>The password of <see cref="PfxFile"/>, or null if it has none.</summary>
    public string? PfxPassword { get; init; }

    /// <summary>
    /// The SHA-1 thumbprint of a client certificate in the personal certificate store. The current user's store is
    /// searched first, and then the local machine's.
    /// </summary>
    public string? CertThumbprint { get; init; }

    /// <summary>A client certificate in memory, with its private key. The client does not dispose it.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>
    /// Returns the current client certificate with its private key. It is called from any thread for every new
    /// connection, so it should not block. If it throws, that connection attempt fails and is retried.
    /// </summary>
    public Func<X509Certificate2>? CertificateProvider { get; init; }

    /// <summary>
    /// Intermediate CAs to send along with <see cref="Certificate"/>, <see cref="CertificateProvider"/> or
    /// <see cref="CertThumbprint"/>.
    /// </summary>
    public X509Certificate2Collection? IntermediateCertificates { get; init; }

    /// <summary>The name that the server's certificate must have, or null for the endpoint's host.</summary>
    public string? ServerName { get; init; }

    /// <summary>
    /// Whether to accept any server certificate. Use it only in tests, because it lets anyone impersonate the server.
    /// </summary>
    public bool InsecureSkipVerify { get; init; }

    /// <summary>
    /// Whether <c>http://</c> endpoints may ignore these settings. The programs set this, because etcd's programs
    /// accept their TLS flags together with such endpoints.
    /// </summary>
    internal bool AllowsHttp { get; init; }

    /// <summary>Returns why a version of <see cref="CertFile"/> must not be used, or null.</summary>
    internal Func<X509Certificate2, string?>? RefuseCertFile { get; init; }

    private object?[] CertificateSources => [CertFile, PfxFile, CertThumbprint, Certificate, CertificateProvider];

    /// <summary>Loads the certificates and returns equivalent settings for HTTP/1.1 requests to a member.</summary>
    /// <param name="host">The member's host name or address.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="System.Security.Cryptography.CryptographicException">
    /// A certificate or key is missing or invalid.
    /// </exception>
    public SslClientAuthenticationOptions ToHttp(string host)
    {
        SslClientAuthenticationOptions settings = new TlsSettings(this, NullLog.Instance).For(host);
        settings.ApplicationProtocols = null;
        return settings;
    }

    /// <summary>Returns whether an endpoint would go without TLS, although a setting here asks for it.</summary>
    internal bool IsIgnoredBy(string endpoint) =>
        !AllowsHttp && endpoint.StartsWith("http://", StringComparison.OrdinalIgnoreCase)
        && (InsecureSkipVerify || CertificateSources.Concat([CaFile, CaCertificates, KeyFile, ServerName]).Any(IsSet));

    /// <exception cref="ArgumentException">The options name more than one client certificate.</exception>
    internal void Validate()
    {
        if (CertificateSources.Count(IsSet) > 1)
        {
            throw new ArgumentException(
                "The TLS options name more than one client certificate. Set only one of CertFile, PfxFile, "
                + "CertThumbprint, Certificate and CertificateProvider.");
        }
    }

    private static bool IsSet(object? setting) => setting is not (null or "");

    /// <summary>Replaces the generated method, which would print <see cref="PfxPassword"/>.</summary>
    [SuppressMessage("Style", "IDE0051", Justification = "The generated ToString calls it.")]
    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append($"CaFile = {CaFile}, CertFile = {CertFile}, KeyFile = {KeyFile}, ServerName = {ServerName}, ")
            .Append($"InsecureSkipVerify = {InsecureSkipVerify}")
            .Append(PfxFile is null ? "" : $", PfxFile = {PfxFile}")
            .Append(CertThumbprint is null ? "" : $", CertThumbprint = {CertThumbprint}");
        return true;
    }
}
