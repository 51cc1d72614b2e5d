using Microsoft.Playwright;
using Netcd.Testing;
using Netcd.Client;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class OverviewPageTests(Chromium browser)
{
    private static readonly InMemoryEtcdOptions WithPorts = new() { OpenPorts = true };

    [ExtendedFact]
    public async Task A_member_that_dies_is_seen_without_reloading_and_so_is_its_return()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(3, options: WithPorts);
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);
        await console.GoAsync("");
        await Expect(console.Headline).ToContainTextAsync("3 of 3 members up");

        await etcd.Members[2].KillAsync();
        await Expect(console.Headline).ToContainTextAsync("2 of 3 members up");
        await Expect(console.Page.GetByRole(AriaRole.Rowheader, new() { Name = "m3" })).ToContainTextAsync("down");
        await Expect(console.Page.Locator(".next p code")).ToHaveTextAsync("etcdctl member replace m3");
        await Expect(console.Page.Locator("main")).Not.ToContainTextAsync("`");

        await etcd.Members[2].RestartAsync();
        await Expect(console.Headline).ToContainTextAsync("3 of 3 members up");
        await Expect(console.Page.Locator(".recent")).ToContainTextAsync("m3 returned, as seen by m1");
        foreach (string title in (string[])["Request latency", "Errors per second"])
        {
            ILocator chart = console.Page.Locator(".chart", new() { HasText = title });
            await Expect(chart.GetByTitle("m3 went down").First).ToBeVisibleAsync();
        }

        // Disposing of the page checks that the removal of the charts causes no script error.
        await console.Page.GetByRole(AriaRole.Link, new() { Name = "Keys", Exact = true }).ClickAsync();
        await Expect(console.Text("No keys yet")).ToBeVisibleAsync();
    }

    [ExtendedFact]
    public async Task A_lost_quorum_shows_what_to_do_and_labels_local_data()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(3, options: WithPorts);
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);
        await console.GoAsync("");
        await Expect(console.Headline).ToContainTextAsync("3 of 3 members up");
        await using EtcdClient client = etcd.CreateClient();
        await client.PutAsync("greeting", "hello");
        await console.Page.APIRequest.GetAsync("/console/api/key?key=Z3JlZXRpbmc");

        await Task.WhenAll(etcd.Members[1].KillAsync(), etcd.Members[2].KillAsync());
        await Expect(console.Page.Locator(".status.down")).ToBeVisibleAsync();
        await Expect(console.Page.Locator(".next")).ToContainTextAsync("m2");
        await Expect(console.Page).ToHaveTitleAsync("DOWN · Overview · netcd");
        await Expect(console.Page.Locator(".risks")).ToContainTextAsync("m2 is down");
        await Expect(console.Page.Locator(".chart output").First).ToHaveTextAsync("0.0");
        ILocator axis = console.Page.GetByRole(AriaRole.Img, new() { Name = "Writes per second from" });
        string? fiveMinutes = await axis.GetAttributeAsync("aria-label");
        await console.Page.GetByRole(AriaRole.Radiogroup).GetByText("1 h").ClickAsync();
        await Expect(axis).Not.ToHaveAttributeAsync("aria-label", fiveMinutes!);

        await console.GoAsync("/keys?key=greeting");
        await Expect(console.Page.Locator("pre")).ToHaveTextAsync("hello");
        await Expect(console.Text("Local data.")).ToBeVisibleAsync();
        await console.GoAsync("/live/slow");
        await Expect(console.Text("Local data.")).ToBeVisibleAsync();
    }

    [ExtendedFact]
    public async Task A_silent_server_leaves_its_last_figures_with_their_age()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: WithPorts);
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);
        await console.GoAsync("");
        await Expect(console.Headline).ToBeVisibleAsync();

        await etcd.Members[0].KillAsync();
        await Expect(console.Text("This member has not responded for")).ToContainTextAsync("The data shown is from");
        await Expect(console.Headline).ToBeVisibleAsync();
    }
}
