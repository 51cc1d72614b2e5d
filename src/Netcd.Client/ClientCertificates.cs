using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Telemetry.Logging;

namespace Netcd.Client;

/// <summary>Loads the client certificate from whichever source the TLS options name.</summary>
internal static class ClientCertificates
{
    /// <summary>Returns a thread-safe function that gives the certificate for a new connection, or null.</summary>
    /// <exception cref="IOException">A PKCS #12 file cannot be read.</exception>
    /// <exception cref="InvalidDataException">A PEM file cannot be read or used.</exception>
    /// <exception cref="CryptographicException">The certificate is invalid, or has no private key.</exception>
    public static Func<SslStreamCertificateContext>? Load(EtcdTlsOptions options, ILog log)
    {
        if (options.CertificateProvider is { } provider)
        {
            return () => ContextOf(provider(), options.IntermediateCertificates);
        }

        if (options.PfxFile is { Length: > 0 } path)
        {
            return new PfxSource(path, options.PfxPassword, log).Current;
        }

        X509Certificate2? certificate = options.CertThumbprint is { Length: > 0 } thumbprint
            ? FindInStore(thumbprint)
            : options.Certificate;
        if (certificate is not null)
        {
            SslStreamCertificateContext context = ContextOf(certificate, options.IntermediateCertificates);
            return () => context;
        }

        if (options.CertFile is not { } file)
        {
            return null;
        }

        var source = new CertificateSource(file, options.KeyFile ?? file, log, rehearse: null, options.RefuseCertFile);
        return () => source.Current;
    }

    private static SslStreamCertificateContext ContextOf(X509Certificate2 leaf, X509Certificate2Collection? issuers) =>
        leaf.HasPrivateKey
            ? SslStreamCertificateContext.Create(SchannelKeys.MakeUsable(leaf), issuers, offline: true)
            : throw new CryptographicException($"The client certificate \"{leaf.Subject}\" has no private key.");

    private static X509Certificate2 FindInStore(string thumbprint)
    {
        // Only Windows and macOS have a personal store for the machine.
        StoreLocation[] locations = OperatingSystem.IsLinux()
            ? [StoreLocation.CurrentUser]
            : [StoreLocation.CurrentUser, StoreLocation.LocalMachine];
        foreach (StoreLocation location in locations)
        {
            using var store = new X509Store(StoreName.My, location, OpenFlags.ReadOnly);
            if (store.Certificates.Find(X509FindType.FindByThumbprint, thumbprint, validOnly: false) is [var found, ..])
            {
                return found;
            }
        }

        throw new CryptographicException($"The personal certificate store has no certificate {thumbprint}.");
    }

    /// <summary>A PKCS #12 file that is loaded again when its content changes.</summary>
    private sealed class PfxSource
    {
        private readonly Lock _gate = new();
        private readonly string _path;
        private readonly string? _password;
        private readonly ILog _log;
        private string? _problem;
        private byte[] _content;
        private SslStreamCertificateContext _context;

        public PfxSource(string path, string? password, ILog log)
        {
            (_path, _password, _log) = (path, password, log);
            _content = Read();
            _context = Parse(_content);
        }

        public SslStreamCertificateContext Current()
        {
            lock (_gate)
            {
                try
                {
                    byte[] content = Read();
                    if (!content.AsSpan().SequenceEqual(_content))
                    {
                        (_context, _content) = (Parse(content), content);
                    }

                    _problem = null;
                }
                catch (Exception e) when (e is IOException or CryptographicException)
                {
                    // The file may be in the middle of being replaced, so the previous certificate stays in use.
                    if (_problem != e.Message)
                    {
                        _problem = e.Message;
                        _log.Warn("keeps its previous certificate", [("error", e.Message)]);
                    }
                }

                return _context;
            }
        }

        private byte[] Read()
        {
            try
            {
                return File.ReadAllBytes(_path);
            }
            catch (UnauthorizedAccessException e)
            {
                throw new IOException(e.Message, e);
            }
        }

        private SslStreamCertificateContext Parse(byte[] content)
        {
            try
            {
                X509Certificate2Collection all = SchannelKeys.Import(content, _password);
                X509Certificate2 leaf = all.FirstOrDefault(static certificate => certificate.HasPrivateKey)
                    ?? throw new CryptographicException("It has no private key.");
                all.Remove(leaf);
                return SslStreamCertificateContext.Create(leaf, all, offline: true);
            }
            catch (CryptographicException e)
            {
                throw new CryptographicException($"The PKCS #12 file {_path} cannot be used. {e.Message}", e);
            }
        }
    }
}
