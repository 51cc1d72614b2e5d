using Microsoft.Playwright;
using Netcd.Client;
using Netcd.Processes;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class KeysPageTests(Chromium browser) : IAsyncLifetime
{
    private InMemoryEtcd _etcd = null!;
    private EtcdClient _client = null!;

    public async Task InitializeAsync()
    {
        _etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { OpenPorts = true });
        _client = _etcd.CreateClient();
    }

    public async Task DisposeAsync()
    {
        await _client.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [ExtendedFact]
    public async Task The_tree_is_walked_with_the_keyboard_alone()
    {
        await _client.PutAsync("/app/a/one", "1");
        await _client.PutAsync("/app/b/two", "2");
        await using ConsolePage console = await OpenAsync("/keys");
        await Expect(console.Item("b/")).ToBeVisibleAsync();
        await console.Tree.FocusAsync();
        await console.Page.Keyboard.PressAsync("End");
        await console.Page.Keyboard.PressAsync("ArrowRight");
        await Expect(console.Item("two")).ToBeVisibleAsync();
        await console.Page.Keyboard.PressAsync("ArrowRight");
        await console.Page.Keyboard.PressAsync("Enter");
        await Expect(console.Headline).ToHaveTextAsync("/app/b/two");

        await console.Page.Keyboard.PressAsync("/");
        await console.Page.Keyboard.TypeAsync("ONE");
        await console.Page.GetByRole(AriaRole.Link, new() { Name = "/app/a/one" }).ClickAsync();
        await Expect(console.Headline).ToHaveTextAsync("/app/a/one");
        await console.Page.GoBackAsync();
        await Expect(console.Headline).ToHaveTextAsync("/app/b/two");
        await console.Page.ReloadAsync();
        await Expect(console.Headline).ToHaveTextAsync("/app/b/two");
    }

    [ExtendedFact]
    public async Task Names_and_values_are_text_whatever_they_hold()
    {
        string[] names = ["<img src=x onerror=alert(1)>", "\"quotes\" & 'more' %2F ?#", "👩‍🚀 🚀", "שלום עולם", "<script>alert(1)"];
        foreach (string name in names)
        {
            await _client.PutAsync(name, name);
        }

        await _client.PutAsync("turned\u202Egnp.exe\n", "x");
        await using ConsolePage console = await OpenAsync("/keys");
        foreach (string name in names)
        {
            await console.GoAsync("/keys?key=" + Uri.EscapeDataString(name));
            await Expect(console.Headline).ToHaveTextAsync(name);
            await Expect(console.Page.Locator("pre")).ToHaveTextAsync(name);
            await Expect(console.Item(name)).ToBeVisibleAsync();
        }

        await Expect(console.Item(@"turned\u202egnp.exe\n")).ToBeVisibleAsync();
        Assert.Equal(0, await console.Page.Locator("img").CountAsync());
    }

    [ExtendedFact]
    public async Task A_change_shows_its_difference_and_never_overwrites_that_of_somebody_else()
    {
        await _client.PutAsync("config", """{"replicas":1,"name":"web"}""");
        await using ConsolePage console = await OpenAsync("/keys?key=config");
        await console.AllowAsync("Edit");
        await console.Page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync("""{"replicas":2,"name":"web"}""");
        await console.Button("Review the change").ClickAsync();
        await Expect(console.Page.Locator(".diff .old")).ToContainTextAsync("\"replicas\": 1");
        await Expect(console.Page.Locator(".diff .new")).ToContainTextAsync("\"replicas\": 2");

        await _client.PutAsync("config", """{"replicas":9,"name":"web"}""");
        await console.Button("Write").ClickAsync();
        await Expect(console.Text("This key changed while you were editing")).ToBeVisibleAsync();
        await Expect(console.Page.Locator(".diff .old")).ToContainTextAsync("\"replicas\": 9");
        Assert.Contains("9", (await _client.GetAsync("config"))!.Value.ToString(), StringComparison.Ordinal);

        await console.Button("Overwrite").ClickAsync();
        await Expect(console.Text("Saved at revision")).ToBeVisibleAsync();
        Assert.Equal("""{"replicas":2,"name":"web"}""", (await _client.GetAsync("config"))!.Value.ToString());
    }

    [ExtendedFact]
    public async Task One_action_restores_a_whole_deletion()
    {
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => _client.PutAsync($"gone/{i}", "v")));
        await _client.DeleteAsync("gone/0");
        await _client.DeleteAsync(EtcdKeys.Prefix("gone/"));
        await using ConsolePage console = await OpenAsync("/history");
        await console.AllowAsync("Restore all");
        await console.Button("Restore 3 keys").ClickAsync();
        await Expect(console.Text("Restored 3 keys.")).ToBeVisibleAsync();
        await Expect(console.Page.Locator(".deletion")).ToHaveCountAsync(1);
        Assert.Equal(3, await _client.CountAsync(EtcdKeys.Prefix("gone/")));
    }

    [ExtendedFact]
    public async Task A_deleted_key_and_an_older_value_come_back()
    {
        await _client.PutAsync("greeting", "hello");
        await _client.PutAsync("greeting", "good evening");
        await _client.DeleteAsync("greeting");
        await using ConsolePage console = await OpenAsync("/history");
        await console.AllowAsync("Restore");
        await Expect(console.Page.Locator(".diff .new")).ToHaveTextAsync(new System.Text.RegularExpressions.Regex("good evening"));
        await console.Button("Write").ClickAsync();
        await Expect(console.Text("No deleted keys")).ToBeVisibleAsync();
        Assert.Equal("good evening", (await _client.GetAsync("greeting"))!.Value.ToString());

        await console.GoAsync("/history?key=greeting&revision=2");
        await console.Button("Restore this value").ClickAsync();
        await console.Button("Write").ClickAsync();
        await Expect(console.Text("Saved at revision")).ToBeVisibleAsync();
        Assert.Equal("hello", (await _client.GetAsync("greeting"))!.Value.ToString());
    }

    [ExtendedFact]
    public async Task Values_of_one_and_a_half_megabytes_are_shown_in_parts()
    {
        await _client.PutAsync("line", new string('x', 1_500_000));
        await using ConsolePage console = await OpenAsync("/keys?key=line");
        await Expect(console.Text("The rest is not shown.")).ToBeVisibleAsync();
        Assert.InRange((await console.Page.Locator("pre").TextContentAsync())!.Length, 1_000, 100_000);
    }

    [ExtendedFact]
    public async Task Thousands_of_keys_beside_each_other_come_by_pages()
    {
        await Task.WhenAll(Enumerable.Range(0, 3_000).Select(i => _client.PutAsync($"/many/{i:D5}", "x")));
        await using ConsolePage console = await OpenAsync("/keys");
        await Expect(console.Item("00000")).ToBeVisibleAsync();
        await console.Tree.FocusAsync();
        await Poll.UntilAsync("the end of the list", TimeSpan.FromMinutes(1), async () =>
        {
            await console.Page.Keyboard.PressAsync("End");
            return await console.Item("02999").CountAsync() > 0;
        });
        Assert.InRange(await console.Page.GetByRole(AriaRole.Treeitem).CountAsync(), 10, 150);

        await console.GoAsync("/keys?key=/many/02999");
        await Expect(console.Page.GetByRole(AriaRole.Treeitem, new() { Selected = true })).ToContainTextAsync("02999");
    }

    private async Task<ConsolePage> OpenAsync(string view)
    {
        ConsolePage console = await browser.OpenAsync(_etcd.Members[0].Url!);
        await console.GoAsync(view);
        return console;
    }
}
