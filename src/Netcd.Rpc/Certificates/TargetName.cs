using System.Globalization;
using System.Net.Security;
using System.Text;

namespace Netcd.Rpc.Certificates;

/// <summary>Carries the name of a server from the settings to the callback that checks the certificate.</summary>
internal static class TargetName
{
    /// <summary>
    /// Sets the name, after the callback has been set. Go's servers refuse a handshake whose name ends in a dot, but a
    /// certificate may have the name with that dot. The callback therefore gets the whole name as its sender.
    /// </summary>
    public static SslClientAuthenticationOptions WithTarget(this SslClientAuthenticationOptions settings, string name)
    {
        string sent = settings.TargetHost = name.TrimEnd('.');
        if (sent != name && settings.RemoteCertificateValidationCallback is { } validate)
        {
            settings.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
                validate(Of(sender) == sent ? name : sender, certificate, chain, errors);
        }

        return settings;
    }

    /// <summary>Returns the name that the sender of a callback expects, in ASCII. It is empty if unknown.</summary>
    public static string Of(object sender)
    {
        string name = sender as string ?? (sender as SslStream)?.TargetHostName ?? "";
        try
        {
            return Ascii.IsValid(name) ? name : new IdnMapping().GetAscii(name);
        }
        catch (ArgumentException)
        {
            return name;
        }
    }
}
