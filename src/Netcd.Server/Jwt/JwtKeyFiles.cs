using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;

namespace Netcd.Server.Jwt;

/// <summary>Reads keys from what the files hold: PEM, or for HMAC the bytes as they are. Pure.</summary>
internal static class JwtKeyFiles
{
    private const string Ed25519Oid = "1.3.101.112";
    private const int Ed25519KeySize = 32;
    private const string Missing = "auth: missing key data";
    private const string Mismatch = "auth: public and private keys don't match";

    /// <summary>Makes the key of an algorithm.</summary>
    /// <param name="algorithm">For example <c>PS384</c>.</param>
    /// <param name="privateFile">Content of the private key's file, empty for none.</param>
    /// <param name="publicFile">Content of the public key's file, empty for none.</param>
    /// <exception cref="CryptographicException">There is no usable key; the message says why.</exception>
    public static JwtKey Read(string algorithm, byte[] privateFile, byte[] publicFile)
    {
        HashAlgorithmName hash = algorithm[^3..] switch
        {
            "384" => HashAlgorithmName.SHA384,
            "512" => HashAlgorithmName.SHA512,
            _ => HashAlgorithmName.SHA256,
        };
        bool canSign = privateFile.Length > 0;
        Require(canSign || (publicFile.Length > 0 && !algorithm.StartsWith("HS", StringComparison.Ordinal)), Missing);
        return algorithm[..2] switch
        {
            "HS" => new HmacJwtKey(privateFile, hash) { Algorithm = algorithm, CanSign = true },
            "RS" => new RsaJwtKey(Rsa(privateFile, publicFile), hash, RSASignaturePadding.Pkcs1) { Algorithm = algorithm, CanSign = canSign },
            "PS" => new RsaJwtKey(Rsa(privateFile, publicFile), hash, RSASignaturePadding.Pss) { Algorithm = algorithm, CanSign = canSign },
            "ES" => new EcdsaJwtKey(Ecdsa(algorithm, privateFile, publicFile), hash) { Algorithm = algorithm, CanSign = canSign },
            _ => Ed25519(algorithm, privateFile, publicFile),
        };
    }

    private static RSA Rsa(byte[] privateFile, byte[] publicFile)
    {
        RSA? publicKey = publicFile.Length == 0 ? null : PublicKeyOf<RSA>(publicFile);
        if (privateFile.Length == 0)
        {
            return publicKey!;
        }

        RSA privateKey = PrivateKeyOf<RSA>(privateFile);
        Require(publicKey is null || publicKey.ExportRSAPublicKey().AsSpan().SequenceEqual(privateKey.ExportRSAPublicKey()), Mismatch);
        return privateKey;
    }

    private static ECDsa Ecdsa(string algorithm, byte[] privateFile, byte[] publicFile)
    {
        ECDsa? publicKey = publicFile.Length == 0 ? null : PublicKeyOf<ECDsa>(publicFile);
        ECDsa key = privateFile.Length == 0 ? publicKey! : PrivateKeyOf<ECDsa>(privateFile);
        Require(publicKey is null || publicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(key.ExportSubjectPublicKeyInfo()), Mismatch);
        int bits = algorithm == "ES512" ? 521 : algorithm == "ES384" ? 384 : 256;
        Require(key.KeySize == bits,
            $"{algorithm} requires a key on a {bits}-bit curve, but the key has {key.KeySize} bits");
        return key;
    }

    private static Ed25519JwtKey Ed25519(string algorithm, byte[] privateFile, byte[] publicFile)
    {
        byte[]? privateKey = privateFile.Length == 0 ? null : Ed25519Private(PrivateKeysIn(privateFile)[0]);
        byte[]? publicKey = publicFile.Length == 0 ? null : Ed25519Public(PublicKeyInfoIn(publicFile));
        byte[] derived = privateKey is null ? publicKey! : Ed25519JwtKey.PublicKeyOf(privateKey);
        Require(publicKey is null || publicKey.AsSpan().SequenceEqual(derived), Mismatch);
        return new Ed25519JwtKey(derived, privateKey) { Algorithm = algorithm, CanSign = privateKey is not null };
    }

    private static byte[] Ed25519Private(byte[] pkcs8)
    {
        AsnReader key = new AsnReader(pkcs8, AsnEncodingRules.DER).ReadSequence();
        key.ReadInteger();
        RequireEd25519(key.ReadSequence());
        byte[] octets = new AsnReader(key.ReadOctetString(), AsnEncodingRules.DER).ReadOctetString();
        Require(octets.Length == Ed25519KeySize, "the private key has the wrong length");
        return octets;
    }

    private static byte[] Ed25519Public(byte[] info)
    {
        AsnReader key = new AsnReader(info, AsnEncodingRules.DER).ReadSequence();
        RequireEd25519(key.ReadSequence());
        byte[] bits = key.ReadBitString(out _);
        Require(bits.Length == Ed25519KeySize, "the public key has the wrong length");
        return bits;
    }

    private static void RequireEd25519(AsnReader algorithm) =>
        Require(algorithm.ReadObjectIdentifier() == Ed25519Oid, "the key is not an Ed25519 key");

    private static List<byte[]> PrivateKeysIn(byte[] file) => PrivateKeyFile.KeysOf(new PemFile("priv-key", file));

    private static T PrivateKeyOf<T>(byte[] file)
        where T : AsymmetricAlgorithm =>
        PrivateKeysIn(file).Select(PrivateKeyFile.Import).OfType<T>().FirstOrDefault()
        ?? throw new CryptographicException("the private key is malformed, or has the wrong type for the sign-method");

    private static T PublicKeyOf<T>(byte[] file)
        where T : AsymmetricAlgorithm
    {
        var key = PublicKey.CreateFromSubjectPublicKeyInfo(PublicKeyInfoIn(file), out _);
        return key.GetRSAPublicKey() as T ?? key.GetECDsaPublicKey() as T
            ?? throw new CryptographicException("the public key has the wrong type for the sign-method");
    }

    /// <summary>Returns the SubjectPublicKeyInfo of the first public key, certificate or private key.</summary>
    private static byte[] PublicKeyInfoIn(byte[] content)
    {
        var file = new PemFile("pub-key", content);
        foreach (FilePart part in file.Parts.Where(static part => part.Problem is null))
        {
            if (part.IsCertificate)
            {
                using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(part.Data);
                return certificate.PublicKey.ExportSubjectPublicKeyInfo();
            }

            if (part.Label?.EndsWith("PUBLIC KEY", StringComparison.Ordinal) == true)
            {
                return FromPkcs1(part.Data) ?? part.Data;
            }

            using AsymmetricAlgorithm? key = part.IsPrivateKey ? PrivateKeyFile.Import(part.Data) : null;
            if (key is not null)
            {
                return key.ExportSubjectPublicKeyInfo();
            }
        }

        throw new CryptographicException($"pub-key has no public key or certificate in PEM form{file.Hint}");
    }

    private static byte[]? FromPkcs1(byte[] der)
    {
        using var key = RSA.Create();
        try
        {
            key.ImportRSAPublicKey(der, out _);
            return key.ExportSubjectPublicKeyInfo();
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new CryptographicException(message);
        }
    }
}
