using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates.Verification;

namespace Netcd.Rpc.Certificates;

/// <summary>Reads private keys by their content, as Go does, because tools disagree about the PEM labels.</summary>
internal static class PrivateKeyFile
{
    public const string Mismatch =
        "tls: private key does not match public key (the certificate of the key comes first in its file, then its "
        + "issuers)";

    /// <summary>Returns the content of every block whose label ends in PRIVATE KEY.</summary>
    /// <exception cref="CryptographicException">There is none without a password.</exception>
    public static List<byte[]> KeysOf(PemFile file)
    {
        string text = file.Text;
        var keys = new List<byte[]>();
        for (int at = 0; PemEncoding.TryFind(text.AsSpan(at), out PemFields fields); at += fields.Location.End.Value)
        {
            ReadOnlySpan<char> label = text.AsSpan(at)[fields.Label];
            if (label.EndsWith("PRIVATE KEY") && label is not "ENCRYPTED PRIVATE KEY")
            {
                keys.Add(Convert.FromBase64String(text.AsSpan(at)[fields.Base64Data].ToString()));
            }
        }

        return keys.Count > 0 ? keys : throw new CryptographicException(
            text.Contains("ENCRYPTED", StringComparison.Ordinal)
                ? "the key has a password; `openssl pkey` writes it without one"
                : $"{file.Path} holds no private key in PEM form");
    }

    /// <summary>Returns a copy of an RSA or ECDSA certificate with its key, ready for the system's TLS.</summary>
    /// <exception cref="CryptographicException">The file does not have that key.</exception>
    public static X509Certificate2 Join(X509Certificate2 certificate, PemFile file)
    {
        string problem = "tls: failed to parse private key (it must be RSA or ECDSA, in PKCS #1, PKCS #8 or SEC 1)";
        foreach (byte[] encoded in KeysOf(file))
        {
            using AsymmetricAlgorithm? key = Import(encoded);
            try
            {
                X509Certificate2? joined = (key, certificate.GetKeyAlgorithm()) switch
                {
                    (RSA rsa, SignatureAlgorithm.Rsa) => certificate.CopyWithPrivateKey(rsa),
                    (ECDsa ecdsa, SignatureAlgorithm.Ecdsa) => ForSigning(certificate).CopyWithPrivateKey(ecdsa),
                    _ => null,
                };
                if (joined is not null)
                {
                    return ForSigning(SchannelKeys.MakeUsable(joined));
                }

                problem = key is null ? problem : Mismatch;
            }
            catch (ArgumentException)
            {
                problem = Mismatch;
            }
        }

        throw new CryptographicException(problem);
    }

    private static AsymmetricAlgorithm? Import(byte[] der) =>
        Import(ECDsa.Create(), key => key.ImportPkcs8PrivateKey(der, out _))
        ?? Import(RSA.Create(), key => key.ImportPkcs8PrivateKey(der, out _))
        ?? Import(RSA.Create(), key => key.ImportRSAPrivateKey(der, out _))
        ?? Import(ECDsa.Create(), key => key.ImportECPrivateKey(der, out _));

    private static AsymmetricAlgorithm? Import<T>(T key, Action<T> import)
        where T : AsymmetricAlgorithm
    {
        try
        {
            import(key);
            return key;
        }
        catch (CryptographicException)
        {
            key.Dispose();
            return null;
        }
    }

    /// <summary>
    /// Go ignores the key usage of its own certificate, but .NET does not sign with an EC key that is only for key
    /// agreement. This changes the extension object that .NET consults, and not the certificate that is sent.
    /// </summary>
    private static X509Certificate2 ForSigning(X509Certificate2 certificate)
    {
        foreach (X509KeyUsageExtension usage in certificate.Extensions.OfType<X509KeyUsageExtension>())
        {
            usage.CopyFrom(
                new X509KeyUsageExtension(usage.KeyUsages | X509KeyUsageFlags.DigitalSignature, usage.Critical));
        }

        return certificate;
    }
}
