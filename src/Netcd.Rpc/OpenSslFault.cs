using System.Security.Cryptography;

namespace Netcd.Rpc;

/// <summary>Recognizes an OpenSSL that does not work at all, whose own errors seem to blame a key or a file.</summary>
internal static class OpenSslFault
{
    private static readonly Lazy<string?> Found = new(Probe);

    /// <summary>The cause and its remedy, or null if OpenSSL works or is not used. It loads OpenSSL.</summary>
    public static string? Message => Found.Value;

    /// <exception cref="InvalidDataException">OpenSSL does not work.</exception>
    public static void ThrowIfAny()
    {
        if (Message is { } message)
        {
            throw new InvalidDataException(message);
        }
    }

    private static string? Probe()
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        try
        {
            SHA256.HashData(RandomNumberGenerator.GetBytes(1));
            return null;
        }
        catch (Exception e) when (e is CryptographicException or TypeInitializationException)
        {
            return $"this system's OpenSSL cannot start ({e.GetBaseException().Message}), and netcd needs it even "
                + "without TLS. If FIPS mode is on, install OpenSSL's FIPS provider, also in a container. Otherwise, "
                + "check the providers in openssl.cnf, or in the file that OPENSSL_CONF names";
        }
    }
}
