using System.Net;
using Microsoft.Playwright;
using Netcd.Client;
using Netcd.Processes;
using Netcd.Protocol.Auth;
using Netcd.Server.Hosting;
using Netcd.Server.Tests.Tls;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class CertificatePageTests(Chromium browser)
{
    [ExtendedFact]
    public async Task A_client_certificate_opens_the_console_as_its_user()
    {
        using var ca = new TestAuthority();
        ca.Issue("member", address: IPAddress.Loopback).Dispose();
        ca.Issue("ann", "ann").Dispose();
        string host = $"127.0.0.1:{FreePorts.Take(1)[0]}", url = "https://" + host;
        var tls = new TlsEndpointOptions
        {
            CertFile = ca.CertFile("member"),
            KeyFile = ca.KeyFile("member"),
            TrustedCaFile = ca.CaFile,
            ClientCertAuth = true,
        };
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new()
        {
            RootPassword = "pass",
            Configure = options => options with
            {
                Urls = options.Urls with { ListenClient = [new("https", host, "", url)] },
                Tls = new TlsOptions { Client = tls },
            },
        });
        await using EtcdClient root = etcd.CreateClient(new() { RequestTimeout = null });
        await root.CommitAsync(new EtcdTransaction().Put("/ann/plan", "old").Put("/secret/list", "v"));
        await root.Auth.AddRoleAsync("ann");
        await root.Auth.GrantPermissionAsync("ann", Permission.Types.Type.Readwrite, EtcdKeys.Prefix("/ann/"));
        await root.Auth.AddUserAsync("ann", null);
        await root.Auth.GrantRoleAsync("ann", "ann");
        await using (ConsolePage stranger = await browser.OpenAsync(url))
        {
            await Assert.ThrowsAsync<PlaywrightException>(() => stranger.GoAsync("/keys"));
        }

        await using ConsolePage console = await browser.OpenAsync(
            url, certificate: new() { Origin = url, CertPath = ca.CertFile("ann"), KeyPath = ca.KeyFile("ann") });
        await console.GoAsync("/keys");
        await console.Item("plan").ClickAsync();
        await console.AllowAsync("Edit");
        await console.Page.Locator("textarea").FillAsync("new");
        await console.Button("Review the change").ClickAsync();
        await console.Button("Write").ClickAsync();

        await Expect(console.Page.Locator("pre")).ToHaveTextAsync("new");
        await Expect(console.Page.GetByRole(AriaRole.Banner).GetByText("ann")).ToBeVisibleAsync();
        Assert.DoesNotContain("secret", await console.Page.ContentAsync());
    }
}
