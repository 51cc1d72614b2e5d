using System.Formats.Asn1;
using System.Security.Cryptography;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>The algorithm with which a certificate was signed.</summary>
/// <param name="Id">Its object identifier.</param>
/// <param name="KeyType">The object identifier of the issuer's kind of key, or null if it is not accepted.</param>
/// <param name="Hash">The hash function, unless the key type implies it.</param>
/// <param name="IsPss">Whether an RSA signature has PSS padding.</param>
internal sealed record SignatureAlgorithm(
    string Id, string? KeyType = null, HashAlgorithmName Hash = default, bool IsPss = false)
{
    public const string Rsa = "1.2.840.113549.1.1.1", Ecdsa = "1.2.840.10045.2.1", Ed25519 = "1.3.101.112";

    /// <summary>Reads an AlgorithmIdentifier. Those with SHA-1 and MD5 are among the ones not accepted.</summary>
    public static SignatureAlgorithm Read(AsnReader reader)
    {
        AsnReader identifier = reader.ReadSequence();
        string id = identifier.ReadObjectIdentifier();
        return id switch
        {
            "1.2.840.113549.1.1.11" => new(id, Rsa, HashAlgorithmName.SHA256),
            "1.2.840.113549.1.1.12" => new(id, Rsa, HashAlgorithmName.SHA384),
            "1.2.840.113549.1.1.13" => new(id, Rsa, HashAlgorithmName.SHA512),
            "1.2.840.113549.1.1.10" when PssHash(identifier) is { } hash => new(id, Rsa, hash, IsPss: true),
            "1.2.840.10045.4.3.2" => new(id, Ecdsa, HashAlgorithmName.SHA256),
            "1.2.840.10045.4.3.3" => new(id, Ecdsa, HashAlgorithmName.SHA384),
            "1.2.840.10045.4.3.4" => new(id, Ecdsa, HashAlgorithmName.SHA512),
            Ed25519 when !identifier.HasData => new(id, Ed25519),
            _ => new(id),
        };
    }

    /// <summary>Go and .NET support only the parameters (RFC 4055, 3.1) that follow from the hash function.</summary>
    private static HashAlgorithmName? PssHash(AsnReader identifier)
    {
        AsnReader? parameters = identifier.IsNext(Asn1Tag.Sequence) ? identifier.ReadSequence() : null;
        (HashAlgorithmName Name, int Size)? hash = ReadHash(parameters?.ReadOptionalSequence(0));
        AsnReader? mask = parameters?.ReadOptionalSequence(1)?.ReadSequence();
        string? maskFunction = mask?.ReadObjectIdentifier();
        (HashAlgorithmName Name, int Size)? maskHash = ReadHash(mask);
        int? saltSize = parameters?.ReadOptionalSequence(2)?.ReadCount();
        int? trailer = parameters?.ReadOptionalSequence(3)?.ReadCount();
        bool isSupported = maskFunction == "1.2.840.113549.1.1.8"
            && maskHash == hash
            && saltSize == hash?.Size
            && trailer is null or 1;
        return isSupported ? hash?.Name : null;
    }

    private static (HashAlgorithmName Name, int Size)? ReadHash(AsnReader? reader) =>
        (reader is { HasData: true } ? reader.ReadSequence().ReadObjectIdentifier() : null) switch
        {
            "2.16.840.1.101.3.4.2.1" => (HashAlgorithmName.SHA256, 32),
            "2.16.840.1.101.3.4.2.2" => (HashAlgorithmName.SHA384, 48),
            "2.16.840.1.101.3.4.2.3" => (HashAlgorithmName.SHA512, 64),
            _ => null,
        };
}
