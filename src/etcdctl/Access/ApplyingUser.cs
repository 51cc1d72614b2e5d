using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Rpc.Certificates;

namespace Netcd.Etcdctl.Access;

/// <summary>Who applies a file. The API cannot tell a client its user, so this follows from the credentials.</summary>
/// <param name="Name">The user of the password or the certificate, or null if there is neither.</param>
internal sealed record ApplyingUser(string? Name)
{
    public static ApplyingUser Of(EtcdClientOptions options)
    {
        if (options.User is not null || options.Token is not null || options.Tls?.CertFile is not { } file)
        {
            return new(options.User);
        }

        using X509Certificate2 certificate = PemFile.Read(file).Certificates()[0];
        return new(certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false));
    }

    /// <summary>
    /// Returns whether a user may be the caller. Only an administrator can read the users, so if the name is not that
    /// of one, as with a token or behind a proxy, the caller may be any of them.
    /// </summary>
    public bool MayBe(string user, AuthState current)
    {
        bool isKnown = current.IsEnabled != true || (Name is not null && current.IsAdministrator(Name));
        return isKnown ? user == Name : current.IsAdministrator(user);
    }
}
