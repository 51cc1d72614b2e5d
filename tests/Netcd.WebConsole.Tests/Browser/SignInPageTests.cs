using Microsoft.Playwright;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class SignInPageTests(Chromium browser)
{
    [ExtendedFact]
    public async Task Keys_are_for_those_who_sign_in()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { OpenPorts = true, RootPassword = "secret" });
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);
        await console.GoAsync("/keys");
        await console.Page.GetByLabel("User").FillAsync("root");
        await console.Page.GetByLabel("Password").FillAsync("wrong");
        await console.Button("Sign in").ClickAsync();
        await Expect(console.Page.GetByRole(AriaRole.Alert)).ToBeVisibleAsync();

        await console.Page.GetByLabel("Password").FillAsync("secret");
        await console.Button("Sign in").ClickAsync();
        await Expect(console.Text("No keys yet")).ToBeVisibleAsync();

        await console.Button("Sign out root").ClickAsync();
        await Expect(console.Headline).ToHaveTextAsync("Sign in");

        await console.GoAsync("");
        await console.Page.GetByLabel("User").FillAsync("root");
        await Expect(console.Text("Unknown")).ToHaveCountAsync(0);
        await console.Page.GetByLabel("Password").FillAsync("secret");
        await console.Button("Sign in").ClickAsync();
        await Expect(console.Headline).ToContainTextAsync("Single member");
    }
}
