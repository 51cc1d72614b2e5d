using System.Net;
using System.Net.Security;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Client;
using Netcd.Simulation.Processes;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Endpoints;

/// <summary>The options for checking a cluster that is already running.</summary>
/// <param name="given">Returns the value of an option, or null.</param>
internal sealed class EndpointOptions(Func<string, string?> given)
{
    /// <summary>The client URLs, as they were given.</summary>
    public IReadOnlyList<string> Urls => (given("--endpoints") ?? "")
        .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>The shell command that causes one fault and ends it.</summary>
    public string? FaultCommand => given("--fault-command");

    /// <summary>Whether any of these options was given.</summary>
    public bool IsUsed => HasTlsFiles || (given("--endpoints") ?? given("--user") ?? FaultCommand) is not null;

    private bool HasTlsFiles => (given("--cacert") ?? given("--cert") ?? given("--key")) is not null;

    /// <summary>Returns a member for each URL. The caller must dispose their channels.</summary>
    /// <exception cref="SetupException">An option is invalid.</exception>
    public RemoteMember[] Connect()
    {
        AuthenticateRequest? login = given("--user")?.Split(':', 2) switch
        {
            null => null,
            [string name, string password] => new() { Name = name, Password = password },
            _ => throw new SetupException("--user must have the form NAME:PASSWORD."),
        };
        return [.. Urls.Select(url => new RemoteMember(url, Open(url), login))];
    }

    private RpcChannel Open(string text)
    {
        string scheme = HasTlsFiles ? "https" : "http";
        string full = text.Contains("://", StringComparison.Ordinal) ? text : $"{scheme}://{text}";
        if (!Uri.TryCreate(full, UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https"))
        {
            throw new SetupException($"{text} is not an endpoint. Use the form https://HOST:PORT or http://HOST:PORT.");
        }

        if (url.Scheme == "http" && HasTlsFiles)
        {
            throw new SetupException($"{text} does not use TLS. Use https, or leave out --cacert, --cert and --key.");
        }

        EndPoint address = IPAddress.TryParse(url.IdnHost, out IPAddress? ip)
            ? new IPEndPoint(ip, url.Port)
            : new DnsEndPoint(url.IdnHost, url.Port);
        return new RpcChannel(address, new RpcChannelOptions
        {
            ConnectTimeout = TimeSpan.FromSeconds(5),

            // A watch would otherwise wait forever on a connection that a fault has silently dropped.
            KeepAliveInterval = TimeSpan.FromSeconds(10),
            Tls = url.Scheme == "https" ? ReadTls() : null,
        });
    }

    private SslClientAuthenticationOptions ReadTls()
    {
        if ((given("--cert") is null) != (given("--key") is null))
        {
            throw new SetupException("--cert and --key must be given together.");
        }

        try
        {
            // These classes read and judge certificates as etcd does, which .NET's own rules do not.
            var trusted = new TrustedCertificates(given("--cacert") ?? "", NullLog.Instance);
            return new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = trusted.PolicyForServers(),
                RemoteCertificateValidationCallback = CertificateTrust.AcceptServer,
                ClientCertificateContext = given("--cert") is { } certificate
                    ? new CertificateSource(certificate, given("--key")!, NullLog.Instance).Current
                    : null,
            };
        }
        catch (InvalidDataException e)
        {
            throw new SetupException($"Cannot read the PEM files of --cacert, --cert and --key: {e.Message}");
        }
    }
}
