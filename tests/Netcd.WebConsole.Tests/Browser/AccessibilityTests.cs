using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using Netcd.Client;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class AccessibilityTests(Chromium browser) : IAsyncLifetime
{
    private static readonly string[] Views = ["", "/keys?key=/app/config", "/keys?prefix=/app/", "/history", "/history?key=/app/config", "/live", "/live/leases", "/live/largest",
        "/live/largest?prefix=/app/", "/users"];

    private InMemoryEtcd _etcd = null!;

    public async Task InitializeAsync()
    {
        _etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { OpenPorts = true });
        await using EtcdClient client = _etcd.CreateClient();
        await client.PutAsync("/app/config", """{"replicas":1}""");
        await client.PutAsync("/app/config", """{"replicas":2}""");
        await client.PutAsync("/app/" + new string('w', 300), "x");
        await client.DeleteAsync("/app/" + new string('w', 300));
        await client.PutAsync(new string('w', 300), new string('w', 300));
        await client.Leases.GrantAsync(600);
    }

    public async Task DisposeAsync() => await _etcd.DisposeAsync();

    [ExtendedFact]
    public Task Axe_finds_nothing() => LookAsync(Views, 1280, ColorScheme.Light, static (page, view) => CheckAsync(page, view, new AxeRunOptions()));

    [ExtendedFact]
    public Task Dark_colours_have_enough_contrast() =>
        LookAsync(Views[..2], 1280, ColorScheme.Dark, static (page, view) => CheckAsync(page, view, new AxeRunOptions { RunOnly = RunOnlyOptions.Rules("color-contrast") }));

    [ExtendedFact]
    public Task Every_view_fits_a_phone() => LookAsync(Views, 390, ColorScheme.Light, static async (page, view) =>
    {
        int tooWide = await page.EvaluateAsync<int>("document.documentElement.scrollWidth - innerWidth");
        Assert.True(tooWide <= 0, $"{view} is {tooWide} pixels wider than the screen");
    });

    [ExtendedFact]
    public Task A_phone_shows_a_folder_and_leads_back_to_the_tree() =>
        LookAsync(["/keys?prefix=/app/"], 390, ColorScheme.Light, static async (page, _) =>
        {
            await Expect(page.GetByRole(AriaRole.Link, new() { Name = "Deleted keys" })).ToBeVisibleAsync();
            await Expect(page.GetByRole(AriaRole.Link, new() { Name = "config" })).ToBeVisibleAsync();
            await page.GetByRole(AriaRole.Link, new() { Name = "Back to all keys" }).ClickAsync();
            await Expect(page.GetByRole(AriaRole.Tree)).ToBeVisibleAsync();
        });

    private static async Task CheckAsync(IPage page, string view, AxeRunOptions options)
    {
        AxeResult result = await page.RunAxe(options);
        Assert.True(result.Violations.Length == 0, $"{view}:\n" + string.Join('\n', result.Violations.Select(Describe)));
    }

    private static string Describe(AxeResultItem violation) =>
        $"{violation.Id}: {violation.Help}\n" + string.Join('\n', violation.Nodes.Select(static node => $"    {node.Html}"));

    private async Task LookAsync(string[] views, int width, ColorScheme colours, Func<IPage, string, Task> check)
    {
        await using ConsolePage console = await browser.OpenAsync(_etcd.Members[0].Url!, width, colours);
        foreach (string view in views)
        {
            await console.GoAsync(view);
            await Expect(console.Page.Locator("main")).ToBeVisibleAsync();
            await Expect(console.Page.Locator(".loading, .bone")).ToHaveCountAsync(0);
            await check(console.Page, view);
        }
    }
}
