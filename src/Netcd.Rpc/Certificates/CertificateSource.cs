using System.Collections.ObjectModel;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Certificates;

/// <summary>A certificate with its key and the intermediate certificates that are sent along. Thread-safe.</summary>
internal sealed class CertificateSource
{
    // Before version 1.23, Go refuses a handshake message above 64 KiB. OpenSSL's limit is 100 KiB.
    private const int MaxSentBytes = 60_000;

    private readonly WatchedFiles<Loaded> _files;

    /// <summary>Reads the files.</summary>
    /// <param name="certFile">The certificate, then the intermediates, as PEM.</param>
    /// <param name="keyFile">The key as PEM, not encrypted; may be the same file.</param>
    /// <param name="log">Gets a line for each change.</param>
    /// <exception cref="InvalidDataException">A file is missing or broken, or they do not belong together.</exception>
    public CertificateSource(string certFile, string keyFile, ILog log)
        : this(certFile, keyFile, log, rehearse: null)
    {
    }

    /// <summary>Reads the files, and refuses every version of them for which a function returns a reason.</summary>
    internal CertificateSource(
        string certFile, string keyFile, ILog log, Func<SslStreamCertificateContext, string?>? rehearse,
        Func<X509Certificate2, string?>? refuse = null) =>
        _files = new(
            [certFile, keyFile],
            files => refuse?.Invoke(files[0].Certificates()[0]) is { } reason
                ? throw new InvalidDataException($"{reason}: {certFile}")
                : Load(files[0], files[1], rehearse, log),
            log);

    /// <summary>What new connections use.</summary>
    public SslStreamCertificateContext Current => _files.Current.Context;

    /// <summary>When the certificate or one of its issuers expires. The rest of the file does not count.</summary>
    internal DateTimeOffset End => _files.Current.End;

    private static Loaded Load(
        PemFile certificates, PemFile key, Func<SslStreamCertificateContext, string?>? rehearse, ILog log)
    {
        X509Certificate2Collection others = certificates.Certificates();
        X509Certificate2 leaf = others[0];
        others.RemoveAt(0);
        SslStreamCertificateContext context;
        try
        {
            context = Ed25519Certificate.Is(leaf)
                ? Ed25519Certificate.WithKey(leaf, others, key)
                : SslStreamCertificateContext.Create(PrivateKeyFile.JoinForTls(leaf, key), others, offline: true);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or NotSupportedException)
        {
            throw new InvalidDataException(
                $"certificate {certificates.Path} and key {key.Path} cannot be used together: {e.Message}", e);
        }

        DateTime end = context.IntermediateCertificates.Append(leaf).Min(static c => c.NotAfter.ToUniversalTime());
        SendAsInFile(context, others);
        certificates.WarnOfIgnored(log);
        if (key.Path != certificates.Path)
        {
            key.WarnOfIgnored(log);
        }

        return rehearse?.Invoke(context) is not { } failure ? new(context, end) : throw new InvalidDataException(
            $"this system's OpenSSL refuses to use certificate {certificates.Path} with key {key.Path}: {failure}. "
            + "Issue the certificate and its CAs with stronger keys and signatures, such as ECDSA P-256 with SHA-256 "
            + "and the key usage digitalSignature, or lower the security level (SECLEVEL) in openssl.cnf");
    }

    /// <summary>
    /// .NET sends only the one path that it has built, but the other side may need another certificate of the file,
    /// such as a cross-signed one. There is no public way to change that. On Windows, Schannel builds the path itself.
    /// Of a file that is too long for a handshake, only the possible issuers are sent.
    /// </summary>
    private static void SendAsInFile(SslStreamCertificateContext context, X509Certificate2Collection file)
    {
        ReadOnlyCollection<X509Certificate2> built = context.IntermediateCertificates;
        List<X509Certificate2> others = Fits(file) ? [.. file] : Issuers.Of(context.TargetCertificate, file);
        if (OperatingSystem.IsWindows() || !Fits(others) || built.Select(Bytes).SequenceEqual(others.Select(Bytes)))
        {
            return;
        }

        try
        {
            Intermediates(context) = new(others);
        }
        catch (MissingFieldException)
        {
            // Another version of .NET still sends its own path, which is all that nearly every peer needs.
            return;
        }

        // OpenSSL refuses to send a weak certificate, such as an old root, even if the path does not need it.
        if (OperatingSystem.IsLinux() && LoopbackHandshake.Failure(context) is not null)
        {
            Intermediates(context) = built;
        }

        bool Fits(IEnumerable<X509Certificate2> issuers) =>
            issuers.Append(context.TargetCertificate).Sum(static each => each.RawDataMemory.Length) <= MaxSentBytes;

        static string Bytes(X509Certificate2 certificate) => Convert.ToBase64String(certificate.RawDataMemory.Span);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "<IntermediateCertificates>k__BackingField")]
    private static extern ref ReadOnlyCollection<X509Certificate2> Intermediates(SslStreamCertificateContext context);

    private sealed record Loaded(SslStreamCertificateContext Context, DateTimeOffset End);
}
