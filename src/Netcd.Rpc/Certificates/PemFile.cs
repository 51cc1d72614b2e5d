using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Certificates;

/// <summary>What a PEM file said at one moment. Every failure names the file and what is wrong with it. Immutable.</summary>
internal sealed class PemFile
{
    private static readonly ConcurrentDictionary<string, PemFile> Pipes = new();

    private readonly byte[] _content;

    /// <summary>Wraps content that has already been read. The path is used only in messages.</summary>
    internal PemFile(string path, byte[] content) => (Path, _content) = (path, content);

    /// <summary>Where it is.</summary>
    public string Path { get; }

    /// <summary>Its bytes.</summary>
    public ReadOnlySpan<byte> Content => _content;

    /// <summary>Everything in the file except comments.</summary>
    internal IReadOnlyList<FilePart> Parts => field ??= FilePartReader.Read(_content);

    /// <summary>Describes each part that is of no use in a file of certificates or keys.</summary>
    internal IEnumerable<string> Ignored => Parts
        .Where(static part => !part.IsCertificate && !part.IsPrivateKey && part.Label != "EC PARAMETERS")
        .Select(static part => $"{part} " + (part.Problem ?? part.Label switch
        {
            null => "is DER; convert it to PEM with `openssl x509 -inform der` or `openssl pkey -inform der`",
            "TRUSTED CERTIFICATE" => "has trust settings; remove them with `openssl x509`",
            _ => "is neither a certificate nor a private key",
        }));

    /// <summary>The first ignored part as an addition to an error, or else an empty string.</summary>
    internal string Hint => Ignored.FirstOrDefault() is { } first ? $" ({first})" : "";

    /// <summary>Reads a file, following symbolic links. A pipe is read once, and keeps that content.</summary>
    /// <exception cref="InvalidDataException">It cannot be read.</exception>
    public static PemFile Read(string path)
    {
        try
        {
            if (Pipes.TryGetValue(path, out PemFile? drained))
            {
                return drained;
            }

            using FileStream file = SharedFile.OpenRead(path);
            using var content = new MemoryStream();
            file.CopyTo(content);
            var read = new PemFile(path, content.ToArray());
            return file.CanSeek ? read : Pipes.GetOrAdd(path, read);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InvalidDataException($"open {path}: {Reason(path, e)}", e);
        }
    }

    /// <summary>Returns the file's certificates, whatever their PEM labels. There is at least one.</summary>
    /// <exception cref="InvalidDataException">One is malformed, there is none, or OpenSSL does not work.</exception>
    public X509Certificate2Collection Certificates()
    {
        OpenSslFault.ThrowIfAny();
        var certificates = new X509Certificate2Collection();

        // Go takes the first block with the usual label as the certificate of the key.
        foreach (FilePart part in Parts.Where(static part => part.IsCertificate)
            .OrderBy(static part => part.Label != FilePart.CertificateLabel))
        {
            try
            {
#if NET9_0_OR_GREATER
                certificates.Add(X509CertificateLoader.LoadCertificate(part.Data));
#else
                certificates.Add(
                    X509Certificate2.CreateFromPem(PemEncoding.Write(FilePart.CertificateLabel, part.Data)));
#endif
            }
            catch (CryptographicException e)
            {
                throw new InvalidDataException($"{Path}: {part} is not a valid certificate: {e.Message}", e);
            }
        }

        return certificates.Count > 0
            ? certificates
            : throw new InvalidDataException($"{Path}: tls: failed to find any PEM data in certificate input{Hint}");
    }

    /// <summary>Logs each of the <see cref="Ignored"/> parts.</summary>
    internal void WarnOfIgnored(ILog log)
    {
        foreach (string part in Ignored)
        {
            log.Warn("ignored a part of a TLS file", [("path", Path), ("error", part)]);
        }
    }

    private static string Reason(string path, Exception e) => e switch
    {
        FileNotFoundException or DirectoryNotFoundException => "no such file or directory",
        UnauthorizedAccessException when Directory.Exists(path) => "is a directory",
        UnauthorizedAccessException => "permission denied",
        _ => e.Message,
    };
}
