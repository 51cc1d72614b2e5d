using System.Formats.Asn1;
using System.Numerics;
using System.Security.Cryptography;
using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>The public key of a certificate (RFC 5280, 4.1.2.7). Thread-safe.</summary>
internal sealed class SubjectKey
{
    public const int MinRsaBits = 1024;

    private readonly Lock _gate = new();
    private readonly ReadOnlyMemory<byte> _encoded;
    private readonly string _type;
    private readonly byte[] _key;
    private readonly string? _curve;
    private readonly BigInteger _modulus;
    private readonly BigInteger _exponent;

    // Importing a key costs more than checking a signature, so the key of a CA is imported only once.
    private AsymmetricAlgorithm? _imported;

    public SubjectKey(AsnReader reader)
    {
        _encoded = reader.PeekEncodedValue();
        AsnReader info = reader.ReadSequence();
        AsnReader algorithm = info.ReadSequence();
        _type = algorithm.ReadObjectIdentifier();
        _key = info.ReadWholeBytes();
        switch (_type)
        {
            case SignatureAlgorithm.Rsa:
                Require(algorithm.IsNext(Asn1Tag.Null), "its RSA key lacks the NULL parameters");
                AsnReader numbers = new AsnReader(_key, AsnEncodingRules.DER).ReadSequence();
                (_modulus, _exponent) = (numbers.ReadInteger(), numbers.ReadInteger());
                Require(_modulus.Sign > 0, "its RSA modulus is not positive");
                Require(_exponent.Sign > 0, "its RSA exponent is not positive");
                break;
            case SignatureAlgorithm.Ecdsa:
                _curve = algorithm.IsNext(Asn1Tag.ObjectIdentifier) ? algorithm.ReadObjectIdentifier() : null;
                int? size = CoordinateSize(_curve);
                Require(size is not null, "its key is not on the named curve P-224, P-256, P-384 or P-521");
                Require(size is null || (_key is [4, ..] && _key.Length == 1 + (2 * size)), "its key is compressed");
                break;
            case SignatureAlgorithm.Ed25519:
                Require(!algorithm.HasData, "its Ed25519 key has parameters");
                Require(_key.Length == 32, "its Ed25519 key has the wrong length");
                break;
        }
    }

    /// <summary>The size of an RSA key, or 0 for another kind.</summary>
    public long RsaBits => _modulus.GetBitLength();

    public bool Is(SubjectKey other) => _encoded.Span.SequenceEqual(other._encoded.Span);

    /// <exception cref="ViolationException">This key has not made the signature, or is not acceptable.</exception>
    public void Verify(SignatureAlgorithm algorithm, ReadOnlySpan<byte> data, byte[] signature)
    {
        Require(
            algorithm.KeyType == _type,
            algorithm.KeyType is null
                ? $"the signature algorithm {Printable(algorithm.Id)} is insecure (SHA-1, MD5) or unsupported"
                : "the signature was made with another kind of key");
        if (_type == SignatureAlgorithm.Rsa)
        {
            Require(RsaBits >= MinRsaBits, "the RSA key has fewer than 1024 bits");
            Require(_exponent > 1 && _exponent <= int.MaxValue, "the RSA exponent is out of range");
        }

        try
        {
            Require(IsValid(algorithm, data, signature), "the signature is not valid");
        }
        catch (Exception e) when (e is CryptographicException or PlatformNotSupportedException)
        {
            throw new ViolationException($"the key cannot be used: {e.Message}");
        }
    }

    /// <summary>Returns the bytes of a number on a curve, or null if Go does not support the curve.</summary>
    public static int? CoordinateSize(string? curve) => curve switch
    {
        "1.3.132.0.33" => 28,
        "1.2.840.10045.3.1.7" => 32,
        "1.3.132.0.34" => 48,
        "1.3.132.0.35" => 66,
        _ => null,
    };

    private bool IsValid(SignatureAlgorithm algorithm, ReadOnlySpan<byte> data, byte[] signature)
    {
        if (_type == SignatureAlgorithm.Ed25519)
        {
            return OpenSslEd25519.Verify(_key, data.ToArray(), signature);
        }

        lock (_gate)
        {
            _imported ??= Import();
            RSASignaturePadding padding = algorithm.IsPss ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1;
            return _imported is RSA rsa
                ? rsa.VerifyData(data, signature, algorithm.Hash, padding)
                : ((ECDsa)_imported).VerifyData(data, signature, algorithm.Hash, DSASignatureFormat.Rfc3279DerSequence);
        }
    }

    private AsymmetricAlgorithm Import() => _curve is null
        ? RSA.Create(new RSAParameters
        {
            Modulus = _modulus.ToByteArray(isUnsigned: true, isBigEndian: true),
            Exponent = _exponent.ToByteArray(isUnsigned: true, isBigEndian: true),
        })
        : ECDsa.Create(new ECParameters
        {
            Curve = ECCurve.CreateFromValue(_curve),
            Q = new ECPoint { X = _key[1..^(_key.Length / 2)], Y = _key[^(_key.Length / 2)..] },
        });
}
