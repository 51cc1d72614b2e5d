using System.Net;
using Netcd.Primitives;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;

namespace Netcd.Etcd.Terminal;

/// <summary>What a server says to the person who has started it by hand. Pure.</summary>
internal static class Greeting
{
    private const string DefaultPort = "2379";

    /// <summary>The lines for a server that is ready.</summary>
    public static string Of(EtcdOptions options) =>
        $"""
        netcd {BuildInfo.Netcd} is ready, member {options.Name}
          clients  {string.Join(", ", options.Urls.ListenClient)}
          data     {Path.GetFullPath(options.DataDir)}
          try      etcdctl {Access(options)}put greeting hello
          stop     Ctrl-C (your data is kept)
          log      add --log-level=info to see it

        """;

    /// <summary>The flags with which a client on this machine gets in; empty when it needs none.</summary>
    private static string Access(EtcdOptions options)
    {
        EtcdUrl url = options.Urls.ListenClient.FirstOrDefault(static u => !u.IsUnixSocket) ?? options.Urls.ListenClient[0];
        bool isEverywhere = url.TryGetIPAddress(out IPAddress address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any));
        string host = isEverywhere ? "127.0.0.1" : url.HostName;
        if (!url.IsSecure)
        {
            string plain = isEverywhere ? $"http://{host}:{url.PortText}" : url.Text;
            bool isDefault = host is "localhost" or "127.0.0.1" && url.PortText == DefaultPort;
            return isDefault ? "" : $"--endpoints={ShellText.Quote(plain)} ";
        }

        TlsEndpointOptions tls = options.Tls.Client;

        // The etcdctl of etcd 3.5 ignores --insecure-skip-tls-verify unless another flag asks for TLS.
        string authority = tls.TrustedCaFile.Length > 0
            ? $"--cacert={ShellText.Quote(tls.TrustedCaFile)} "
            : "--insecure-transport=false --insecure-skip-tls-verify ";
        string identity = tls.ClientCertAuth ? "--cert=CERTIFICATE --key=KEY " : "";
        string secure = $"https://{(isEverywhere ? $"{host}:{url.PortText}" : url.Host)}";
        return $"--endpoints={ShellText.Quote(secure)} {authority}{identity}";
    }
}
