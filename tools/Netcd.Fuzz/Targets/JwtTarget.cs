using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Netcd.Core.State.Auth;
using Netcd.Server.Jwt;
using Netcd.Telemetry.Logging;

namespace Netcd.Fuzz.Targets;

/// <summary>
/// The first byte chooses the key. The rest is tried as a token, and as a header, claims and signature that line feeds
/// separate. A missing signature is computed, so that changed claims reach their parser.
/// </summary>
internal sealed class JwtTarget : FuzzTarget
{
    private static readonly HashAlgorithmName Hash = HashAlgorithmName.SHA256;

    private readonly JwtKey[] _keys = CreateKeys();

    public override IEnumerable<string> Words =>
        ["alg", "none", "username", "revision", "exp", "nbf", "iat", "1e999", "null", "ud800"];

    public override IEnumerable<byte[]> Seeds() => _keys.Select(static (key, number) => Encoding.UTF8.GetBytes(
        (char)number + $$"""
        {"alg":"{{key.Algorithm}}","typ":"JWT"}
        {"username":"alice","revision":7,"exp":99999999999,"nbf":1,"iat":1.5}
        """));

    protected override bool Run(byte[] input)
    {
        JwtKey key = _keys[input[0] % _keys.Length];
        var tokens = new JsonWebTokens(new(key, TimeSpan.FromMinutes(5), []), TimeProvider.System, NullLog.Instance);
        string text = Encoding.Latin1.GetString(input.AsSpan(1));
        string[] parts = [.. text.Split('\n', 3).Select(p => Base64Url.EncodeToString(Encoding.Latin1.GetBytes(p)))];
        string encoded = string.Join('.', parts);
        Require(!IsValid(text) && !IsValid(encoded), "a token was accepted although the key has not signed it");
        return parts.Length == 2
            && IsValid($"{encoded}.{Base64Url.EncodeToString(key.Sign(Encoding.ASCII.GetBytes(encoded)))}");

        bool IsValid(string token) =>
            tokens.TryFind(token, new AuthView(true, 9, UserTable.Empty), out _);
    }

    private static JwtKey[] CreateKeys()
    {
        byte[] secret = RandomNumberGenerator.GetBytes(32);
        return
        [
            new HmacJwtKey(secret, Hash) { Algorithm = "HS256", CanSign = true },
            new RsaJwtKey(RSA.Create(2048), Hash, RSASignaturePadding.Pkcs1) { Algorithm = "RS256", CanSign = true },
            new EcdsaJwtKey(ECDsa.Create(ECCurve.NamedCurves.nistP256), Hash) { Algorithm = "ES256", CanSign = true },
            new Ed25519JwtKey(Ed25519JwtKey.PublicKeyOf(secret), secret) { Algorithm = "EdDSA", CanSign = true },
        ];
    }
}
