using System.Numerics;
using System.Security.Cryptography;
using Org.BouncyCastle.Math.EC.Rfc8032;
using static Netcd.Server.Tests.Tls.Chains.Der;

namespace Netcd.Server.Tests.Tls.Chains;

/// <summary>A key that signs generated certificates. All chains share a few, because making keys is slow.</summary>
/// <param name="Info">The encoded SubjectPublicKeyInfo.</param>
/// <param name="Secret">The private key in PKCS #8.</param>
/// <param name="Algorithm">Returns the encoded signature algorithm for a hash function and a choice of PSS.</param>
/// <param name="Sign">Signs data with a hash function and a choice of PSS.</param>
internal sealed record TestKey(
    byte[] Info, byte[] Secret, Func<string, bool, byte[]> Algorithm, Func<byte[], string, bool, byte[]> Sign)
{
    public const string RsaId = "1.2.840.113549.1.1.1", EcId = "1.2.840.10045.2.1", Ed25519Id = "1.3.101.112";
    public const string MaskId = "1.2.840.113549.1.1.8";

    public static TestKey[] P256 { get; } = [.. Enumerable.Range(1, 8).Select(seed => Ec("1.2.840.10045.3.1.7", seed))];

    public static TestKey Rsa2048 { get; } = Rsa(2048);

    public static TestKey Edwards { get; } = Ed();

    // Not every system supports all of these, so they are made only when a test needs them.
    private static readonly Lazy<TestKey[]> Unusual = new(static () =>
    [
        Rsa2048!, Edwards!, Rsa(1024), Rsa(1016), Rsa(1024, 1), Rsa(1024, int.MaxValue), Rsa(1024, 2147483659),
        Ec("1.3.132.0.33", 1), Ec("1.3.132.0.34", 1), Ec("1.3.132.0.35", 1), Ec("1.3.132.0.10", 1),
    ]);

    public static TestKey[] Others => Unusual.Value;

    public static byte[] Pss(string hash, string maskHash, int salt, string mask = MaskId, int? trailer = null)
    {
        static byte[] Hash(string name) => Sequence(Id(Oid.FromFriendlyName(name, OidGroup.All).Value!), Null);
        byte[] parameters = Sequence(
            Value(0xA0, Hash(hash)), Value(0xA1, Sequence(Id(mask), Hash(maskHash))), Value(0xA2, Integer(salt)),
            trailer is { } field ? Value(0xA3, Integer(field)) : []);
        return Sequence(Id("1.2.840.113549.1.1.10"), parameters);
    }

    private static TestKey Ec(string curve, int seed)
    {
        using var sized = ECDsa.Create(ECCurve.CreateFromValue(curve));
        var secret = new byte[(sized.KeySize + 7) / 8];
        secret[^1] = (byte)(seed + 1);
        var key = ECDsa.Create(new ECParameters { Curve = ECCurve.CreateFromValue(curve), D = secret });
        return new(
            key.ExportSubjectPublicKeyInfo(),
            key.ExportPkcs8PrivateKey(),
            (hash, _) => Sequence(Id(
                "1.2.840.10045.4." + hash switch { "SHA1" => "1", "SHA256" => "3.2", "SHA384" => "3.3", _ => "3.4" })),
            (data, hash, _) => key.SignData(data, new(hash), DSASignatureFormat.Rfc3279DerSequence));
    }

    private static TestKey Ed()
    {
        byte[] secret = SHA256.HashData([]), open = new byte[Ed25519.PublicKeySize];
        Ed25519.GeneratePublicKey(secret, open);
        byte[] algorithm = Sequence(Id(Ed25519Id)), pkcs8 = Sequence(Integer(0), algorithm, Value(4, Value(4, secret)));
        return new(Sequence(algorithm, Bits(open)), pkcs8, (_, _) => algorithm, (data, _, _) =>
        {
            var signature = new byte[Ed25519.SignatureSize];
            Ed25519.Sign(secret, 0, data, 0, data.Length, signature, 0);
            return signature;
        });
    }

    public static TestKey Rsa(int bits, long exponent = 65537)
    {
        var key = RSA.Create(bits);
        RSAParameters numbers = key.ExportParameters(includePrivateParameters: true);
        BigInteger modulus = Number(numbers.Modulus), order = (Number(numbers.P) - 1) * (Number(numbers.Q) - 1);
        var inverse = BigInteger.Parse(
            Org.BouncyCastle.Math.BigInteger.ValueOf(exponent).ModInverse(new($"{order}")).ToString());
        byte[] info = Sequence(Sequence(Id(RsaId), Null), Bits(Sequence(Integer(modulus), Integer(exponent))));
        return new(info, key.ExportPkcs8PrivateKey(), Algorithm, Sign);

        static BigInteger Number(byte[]? bytes) => new(bytes, isUnsigned: true, isBigEndian: true);

        static byte[] Algorithm(string hash, bool isPss) => isPss
            ? Pss(hash, hash, int.Parse(hash[3..]) / 8)
            : Sequence(
                Id(RsaId[..^1] + hash switch { "SHA1" => "5", "SHA256" => "11", "SHA384" => "12", _ => "13" }), Null);

        byte[] Sign(byte[] data, string hash, bool isPss)
        {
            byte[] usual = key.SignData(data, new(hash), isPss ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1);

            // .NET makes keys with only one exponent, so the padded hash is recovered and signed again.
            byte[] other = exponent == 65537 ? usual : BigInteger.ModPow(Number(usual), 65537 * inverse, modulus)
                .ToByteArray(isUnsigned: true, isBigEndian: true);
            return [.. new byte[usual.Length - other.Length], .. other];
        }
    }
}
