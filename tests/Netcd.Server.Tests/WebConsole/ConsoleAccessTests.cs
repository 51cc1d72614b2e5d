using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;
using Netcd.Server.WebConsole;

namespace Netcd.Server.Tests.WebConsole;

public sealed class ConsoleAccessTests
{
    [Theory]
    [InlineData("http://10.0.0.1:1", "", "", true)]
    [InlineData("http://10.0.0.1:1", "", "no-gateway", false)]
    [InlineData("http://10.0.0.1:1", "", "no-gateway users", true)]
    [InlineData("http://10.0.0.1:1", "http://10.0.0.1:2", "", true)]
    [InlineData("http://10.0.0.1:1", "http://10.0.0.1:2", "no-gateway", false)]
    [InlineData("http://10.0.0.1:1", "http://127.0.0.1:2", "", true)]
    [InlineData("http://0.0.0.0:1", "http://10.0.0.1:2", "", true)]
    [InlineData("http://127.0.0.1:1", "http://0.0.0.0:2", "", false)]
    [InlineData("http://127.0.0.1:1", "http://0.0.0.0:2", "users", true)]
    [InlineData("unix://socket:1", "http://127.0.0.1:2", "", false)]
    [InlineData("https://10.0.0.1:1", "http://10.0.0.1:2", "", false)]
    [InlineData("https://10.0.0.1:1", "http://10.0.0.1:2", "users", true)]
    [InlineData("https://10.0.0.1:1", "http://127.0.0.1:2", "certificates users", false)]
    [InlineData("https://10.0.0.1:1", "http://127.0.0.1:2", "trusted-ca users", false)]
    [InlineData("https://10.0.0.1:1", "https://10.0.0.1:2", "certificates", true)]
    [InlineData("https://10.0.0.1:1,http://127.0.0.1:3", "", "certificates", true)]
    [InlineData("https://10.0.0.1:1,http://127.0.0.1:3", "http://127.0.0.1:2", "certificates", true)]
    [InlineData("https://10.0.0.1:1,http://127.0.0.1:3", "http://10.0.0.1:2", "certificates users", false)]
    public void The_console_offers_no_more_than_the_client_URLs(
        string clients, string console, string settings, bool offersKeys)
    {
        bool Has(string setting) => settings.Split(' ').Contains(setting);
        var tls = new TlsEndpointOptions
        {
            ClientCertAuth = Has("certificates"),
            TrustedCaFile = Has("trusted-ca") ? "ca.pem" : "",
        };
        var options = new EtcdOptions
        {
            Urls = new UrlOptions { ListenClient = Parse(clients), ListenConsole = Parse(console) },
            Http = new HttpOptions { EnableGateway = !Has("no-gateway") },
            Tls = new TlsOptions { Client = tls },
        };
        bool isTls = console.StartsWith("https", StringComparison.Ordinal);

        var access = new ConsoleAccess(options, () => Has("users"));

        Assert.Equal(offersKeys, access.Restrict(isTls, hasCertificate: isTls) is null);
    }

    private static IReadOnlyList<EtcdUrl> Parse(string text) =>
        text.Length == 0 ? []
        : EtcdUrlList.TryParse(text, out IReadOnlyList<EtcdUrl> urls, out string error) ? urls
        : throw new FormatException(error);
}
