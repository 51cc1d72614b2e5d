using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>
/// Ed25519, which .NET lacks, from the OpenSSL library that .NET has loaded. A package for it would become a dependency
/// of every application that uses the client.
/// </summary>
internal static class OpenSslEd25519
{
    private const int KeyType = 1087;

    private static readonly Lazy<nint> Library = new(static () =>
    {
        long major = OperatingSystem.IsLinux() ? SafeEvpPKeyHandle.OpenSslVersion >> 28 : 0;
        string suffix = major == 1 ? "1.1" : $"{major}";
        return major > 0 && NativeLibrary.TryLoad($"libcrypto.so.{suffix}", out nint library)
            ? library
            : throw new PlatformNotSupportedException("Ed25519 requires Linux with OpenSSL; use ECDSA or RSA");
    });

    private delegate nint NewKey(int type, nint engine, byte[] key, nuint length);

    private delegate nint NewContext();

    private delegate int StartVerifying(nint context, nint keyContext, nint digest, nint engine, nint key);

    private delegate int VerifyOnce(nint context, byte[] signature, nuint signatureLength, byte[] data, nuint length);

    private delegate void Free(nint pointer);

    private delegate void ClearErrors();

    /// <exception cref="PlatformNotSupportedException">The system has no OpenSSL.</exception>
    public static bool Verify(byte[] publicKey, byte[] data, byte[] signature)
    {
        nint key = Function<NewKey>("EVP_PKEY_new_raw_public_key")(KeyType, 0, publicKey, (nuint)publicKey.Length);
        nint context = Function<NewContext>("EVP_MD_CTX_new")();
        try
        {
            StartVerifying start = Function<StartVerifying>("EVP_DigestVerifyInit");
            VerifyOnce verify = Function<VerifyOnce>("EVP_DigestVerify");
            return key != 0 && context != 0 && start(context, 0, 0, 0, key) == 1
                ? verify(context, signature, (nuint)signature.Length, data, (nuint)data.Length) == 1
                : throw new CryptographicException("OpenSSL does not support Ed25519");
        }
        finally
        {
            Function<Free>("EVP_MD_CTX_free")(context);
            Function<Free>("EVP_PKEY_free")(key);

            // An error that stayed in this thread's queue would fail its next TLS operation.
            Function<ClearErrors>("ERR_clear_error")();
        }
    }

    /// <summary>Returns an <c>EVP_PKEY</c> for the 32 bytes of a private key. The caller must free it.</summary>
    /// <inheritdoc cref="Verify" path="/exception"/>
    public static nint ImportPrivateKey(byte[] seed)
    {
        nint key = Function<NewKey>("EVP_PKEY_new_raw_private_key")(KeyType, 0, seed, (nuint)seed.Length);
        Function<ClearErrors>("ERR_clear_error")();
        return key != 0 ? key : throw new CryptographicException("OpenSSL cannot read the Ed25519 key");
    }

    private static T Function<T>(string name) =>
        NativeLibrary.TryGetExport(Library.Value, name, out nint address)
            ? Marshal.GetDelegateForFunctionPointer<T>(address)
            : throw new PlatformNotSupportedException("Ed25519 requires OpenSSL 1.1.1 or newer");
}
