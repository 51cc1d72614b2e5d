using System.Text.Json;
using Microsoft.Playwright;
using Netcd.Client;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

/// <summary>These tests share one server, so each one uses its own keys.</summary>
[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class DailyWorkPageTests(Chromium browser, DailyWorkPageTests.Server server)
    : IClassFixture<DailyWorkPageTests.Server>
{
    private readonly EtcdClient _root = server.Root;

    [ExtendedFact]
    public async Task A_diff_shows_changes_far_into_binary_data_and_long_lines()
    {
        byte[] binary = [.. Enumerable.Repeat((byte)0xff, 20_000)];
        await _root.PutAsync("diff/binary", binary);
        binary[19_000] = 0xab;
        await _root.PutAsync("diff/binary", binary);
        string line = new('x', 5_000);
        await _root.PutAsync("diff/line", $"{line}1{line}3{line}");
        await using ConsolePage console = await OpenAsync("/history?key=diff/binary");
        await Expect(console.Page.Locator(".diff .new mark").First).ToHaveTextAsync("ab");

        await console.GoAsync("/keys?key=diff/line");
        await console.AllowAsync("Edit");
        await console.Page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync($"{line}2{line}4{line}");
        await console.Button("Review the change").ClickAsync();
        await Expect(console.Page.Locator(".diff .old mark")).ToHaveTextAsync(["1", "3"]);
        await Expect(console.Page.Locator(".diff .new mark")).ToHaveTextAsync(["2", "4"]);
    }

    [ExtendedFact]
    public async Task A_folder_is_listed_exported_and_deleted_only_as_reviewed()
    {
        await _root.PutAsync("shop/name", "corner");
        await _root.PutAsync("shop/stock/tea", "12");
        await using ConsolePage console = await OpenAsync("/keys?prefix=shop/");
        await Expect(console.Page.Locator("table a")).ToHaveTextAsync(["name", "stock/"]);

        IDownload file = await console.Page.RunAndWaitForDownloadAsync(() => console.Button("Export").ClickAsync());
        JsonElement keys = JsonElement.Parse(await File.ReadAllTextAsync(await file.PathAsync())).GetProperty("keys");
        Assert.Equal(
            ["Y29ybmVy", "MTI="], keys.EnumerateArray().Select(static key => $"{key.GetProperty("value")}"));

        await console.AllowAsync("Delete all");
        await Expect(console.Button("Delete 2 keys")).ToBeDisabledAsync();
        await _root.PutAsync("shop/late", "x");
        await console.Page.GetByLabel("Type the prefix").FillAsync("shop/");
        await console.Button("Delete 2 keys").ClickAsync();
        await Expect(console.Text("nothing was deleted")).ToBeVisibleAsync();
        await console.Page.GetByLabel("Type the prefix").FillAsync("shop/");
        await console.Button("Delete 3 keys").ClickAsync();
        await Expect(console.Text("0 keys in total")).ToBeVisibleAsync();
    }

    [ExtendedFact]
    public async Task A_prefix_user_sees_the_permitted_keys_in_every_view()
    {
        await using ConsolePage console = await OpenAsync("/keys?q=1", "ann", "pass");
        await Expect(console.Page.Locator(".found a")).ToHaveTextAsync(["app/1", "web/1"]);
        await console.GoAsync("/history");
        await Expect(console.Page.Locator(".list .name")).ToHaveTextAsync(["web/old"]);
        await console.GoAsync("/live/leases");
        await console.Page.GetByRole(AriaRole.Table).GetByRole(AriaRole.Link).ClickAsync();
        await Expect(console.Page.GetByRole(AriaRole.Table).GetByRole(AriaRole.Link)).ToHaveTextAsync(["app/1"]);

        await console.Page.RunAndWaitForResponseAsync(() => console.GoAsync("/live"), "**/api/watch");
        await _root.PutAsync("web/new", "v");
        await Expect(console.Text("web/new")).ToBeVisibleAsync();
    }

    [ExtendedFact]
    public async Task Users_are_listed_with_the_permissions_of_their_roles()
    {
        await using ConsolePage console = await OpenAsync("/users");

        await Expect(console.Page.GetByRole(AriaRole.Row, new() { Name = "ann" })).ToContainTextAsync("team");
        await Expect(console.Text("Read and write prefix web/")).ToBeVisibleAsync();
    }

    [ExtendedFact]
    public async Task Kubernetes_objects_are_found_by_size_and_Secrets_stay_hidden_until_revealed()
    {
        await _root.PutAsync("/registry/pods/default/web", KubernetesTests.Pod());
        await _root.PutAsync("/registry/secrets/default/db", KubernetesTests.Secret());
        await using ConsolePage console = await OpenAsync("/live/largest");
        foreach (string entry in (string[])["/registry/pods/", "/registry/pods/default/web"])
        {
            await console.Page.GetByRole(AriaRole.Table)
                .GetByRole(AriaRole.Link, new() { Name = entry, Exact = true }).ClickAsync();
        }

        await Expect(console.Page.Locator("pre")).ToContainTextAsync("nodeName: node-a");

        await console.GoAsync("/history?key=/registry/secrets/default/db");
        await Expect(console.Button("Reveal")).ToBeVisibleAsync();
        await Expect(console.Page.Locator(".diff")).ToHaveCountAsync(0);
        await console.GoAsync("/keys?key=/registry/secrets/default/db");
        await Expect(console.Page.Locator("pre")).ToContainTextAsync("(hidden, 7 bytes)");
        await console.Button("Reveal").ClickAsync();
        await Expect(console.Page.Locator("pre")).ToContainTextAsync("aHVudGVyMg==");
    }

    private async Task<ConsolePage> OpenAsync(string view, string user = "root", string password = "secret")
    {
        ConsolePage console = await browser.OpenAsync(server.Url);
        await console.GoAsync(view);
        await console.SignInAsync(user, password);
        return console;
    }

    /// <summary>A member with authentication and the user of <see cref="PrefixUserTests"/>.</summary>
    public sealed class Server : IAsyncLifetime
    {
        private InMemoryEtcd _etcd = null!;

        public EtcdClient Root { get; private set; } = null!;

        public string Url => _etcd.Members[0].Url!;

        public async Task InitializeAsync()
        {
            _etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true, RootPassword = "secret" });
            Root = _etcd.CreateClient();
            await PrefixUserTests.FillAsync(Root);
        }

        public async Task DisposeAsync()
        {
            await Root.DisposeAsync();
            await _etcd.DisposeAsync();
        }
    }
}
