using Microsoft.Playwright;
using Netcd.Client;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class ValuePageTests(Chromium browser)
{
    [ExtendedFact]
    public async Task A_directory_shows_sizes_and_values_and_a_confirmation_warns_about_broken_JSON()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        await using EtcdClient client = etcd.CreateClient();
        await client.PutAsync("app/config", """{"color":"<b>blue</b>"}""");
        await client.PutAsync("app/large", "x" + new string('é', 50_000));
        await client.PutAsync("app/secret", """{"kind":"Secret","data":"hidden"}""");
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);

        await console.GoAsync("/keys?prefix=app/");
        await Expect(console.Page.Locator("td[data-title=Size]")).ToHaveTextAsync(["23 B", "100 kB", "33 B"]);
        await Expect(console.Page.Locator(".preview")).ToContainTextAsync(["<b>blue</b>", "xéé", "(Secret)"]);

        await console.GoAsync("/keys?key=app/config");
        await console.AllowAsync("Edit");
        await console.Page.Locator("textarea").FillAsync("""{"color":""");
        await console.Button("Review the change").ClickAsync();
        await Expect(console.Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("the new one is not valid JSON");
    }
}
