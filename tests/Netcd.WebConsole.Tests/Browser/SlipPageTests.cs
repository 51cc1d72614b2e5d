using Microsoft.Playwright;
using Netcd.Client;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

/// <summary>A second press, a lost response or a stray key neither destroys work nor misleads the user.</summary>
[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class SlipPageTests(Chromium browser) : IAsyncLifetime
{
    private InMemoryEtcd _etcd = null!;
    private EtcdClient _client = null!;
    private ConsolePage _console = null!;
    private int _changes;

    private IPage Page => _console.Page;

    private ILocator Area => Page.Locator("textarea");

    private ILocator Confirm => Page.Locator("dialog footer button").Last;

    public async Task InitializeAsync()
    {
        _etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        _client = _etcd.CreateClient(new() { RequestTimeout = null });
        await _client.PutAsync("/app/k", "old");
        _console = await browser.OpenAsync(_etcd.Members[0].Url!);
        Page.Request += (_, request) => _changes += request.Method == "GET" ? 0 : 1;

        // No poll is ever due, so only the user's actions update the page.
        await Page.Clock.SetFixedTimeAsync(DateTime.Now);
    }

    public async Task DisposeAsync()
    {
        await _console.DisposeAsync();
        await _client.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [ExtendedFact]
    public async Task A_double_click_confirms_neither_a_dialog_that_it_opens_nor_an_overwrite()
    {
        await EditAsync("mine");
        await _console.Button("Review the change").ClickAsync();
        await SecondClickAsync(_console.Button("Write"));
        await Expect(_console.Button("Write")).ToBeEnabledAsync();
        await _client.PutAsync("/app/k", "theirs");

        // This presses the new button as soon as it appears, as two separate clicks would.
        await Page.EvaluateAsync("""
            new MutationObserver((_, observer) => {
              const button = [...document.querySelectorAll('button')].find((b) => b.innerText === 'Overwrite');
              if (button) { observer.disconnect(); button.click(); }
            }).observe(document.body, { subtree: true, childList: true, characterData: true })
            """);
        await _console.Button("Write").ClickAsync();
        await SecondClickAsync(_console.Button("Overwrite"));

        await _console.Button("Back").ClickAsync();
        Assert.Equal((1, "theirs"), (_changes, await ValueAsync("/app/k")));
    }

    [ExtendedFact]
    public async Task A_second_Enter_neither_allows_changes_nor_deletes_a_newer_value()
    {
        await _console.GoAsync("/keys?key=/app/k");
        await _console.Button("Delete").PressAsync("Enter");
        await Expect(_console.Button("Stay read-only")).ToBeFocusedAsync();
        await _console.Button("Allow changes").ClickAsync();
        await Expect(Confirm).ToHaveTextAsync("Delete");
        await _client.PutAsync("/app/k", "theirs");

        await Confirm.PressAsync("Enter");
        await Expect(_console.Button("Delete anyway")).ToBeEnabledAsync();
        await Page.Keyboard.PressAsync("Enter");

        await _console.Button("Cancel").ClickAsync();
        Assert.Equal((1, "theirs"), (_changes, await ValueAsync("/app/k")));
    }

    [ExtendedFact]
    public async Task A_retry_after_a_lost_response_recognizes_the_users_own_change()
    {
        await EditAsync("mine");
        await _console.Button("Review the change").ClickAsync();
        await LoseResponseAsync();
        await Confirm.ClickAsync();
        await Expect(_console.Text("saved at revision 3")).ToBeVisibleAsync();

        await _console.Button("Delete").ClickAsync();
        await LoseResponseAsync();
        await Confirm.ClickAsync();
        await Expect(_console.Text("This key is already deleted.")).ToBeVisibleAsync();

        await _console.Button("New key").ClickAsync();
        await Page.GetByLabel("Name", new() { Exact = true }).FillAsync("/app/new");
        await LoseResponseAsync();
        await Confirm.ClickAsync();
        await Expect(_console.Headline).ToHaveTextAsync("/app/new");
    }

    [ExtendedFact]
    public async Task A_conflict_after_a_lost_response_does_not_claim_that_nothing_was_written()
    {
        await EditAsync("mine");
        await _console.Button("Review the change").ClickAsync();
        await LoseResponseAsync();
        await _client.PutAsync("/app/k", "theirs");

        await Confirm.ClickAsync();

        await Expect(_console.Text("Your earlier attempt may have been written")).ToBeVisibleAsync();
    }

    [ExtendedFact]
    public async Task A_draft_outlasts_the_deletion_of_its_key()
    {
        string lease = $"{(await _client.Leases.GrantAsync(600)).ID:x}";
        await EditAsync("mine");
        await Page.GetByLabel("Lease").FillAsync(lease);
        await _console.Link("Users").ClickAsync();
        await _client.DeleteAsync("/app/k");

        await Page.GoBackAsync();

        await Expect(Area).ToHaveValueAsync("mine");
        await Expect(Page.GetByLabel("Lease")).ToHaveValueAsync(lease);
        await _console.Button("Review the change").ClickAsync();
        await _console.Button("Write").ClickAsync();
        await _console.Button("Overwrite").ClickAsync();
        await Expect(Page.Locator("pre")).ToHaveTextAsync("mine");
    }

    [ExtendedFact]
    public async Task Only_Cancel_discards_a_new_key()
    {
        await _console.GoAsync("/keys?prefix=/app/");
        await _console.AllowAsync("New key here");
        await Area.FillAsync("mine");
        await Area.PressAsync("Escape");

        await _console.Button("New key here").ClickAsync();
        await Expect(Area).ToHaveValueAsync("mine");

        await _console.Button("Cancel").ClickAsync();
        await _console.Button("New key here").ClickAsync();
        await Expect(Area).ToHaveValueAsync("");
    }

    [ExtendedFact]
    public async Task The_editor_gets_the_focus_every_time()
    {
        await _console.GoAsync("/keys?key=/app/k");
        await _console.AllowAsync("Edit");
        await Expect(Area).ToBeFocusedAsync();
        await Page.Keyboard.PressAsync("Escape");

        await _console.Button("Edit").ClickAsync();

        await Expect(Area).ToBeFocusedAsync();
    }

    [ExtendedFact]
    public async Task Refresh_reads_the_search_a_large_value_and_a_folder_again()
    {
        await _client.PutAsync("/app/k", "old" + new string('.', 70_000));
        await _console.GoAsync("/keys?key=/app/k&q=app");
        await Expect(_console.Text("1 found")).ToBeVisibleAsync();
        await Expect(Page.Locator("pre")).ToContainTextAsync("old");
        await _client.CommitAsync(new EtcdTransaction().Put("/app/k", "new").Put("/app/other", "v"));

        await _console.Button("Refresh").ClickAsync();

        await Expect(_console.Text("2 found")).ToBeVisibleAsync();
        await Expect(Page.Locator("pre")).ToHaveTextAsync("new");

        await _console.GoAsync("/keys?prefix=/app/");
        await Expect(_console.Text("2 keys in total")).ToBeVisibleAsync();
        await _client.DeleteAsync("/app/other");
        await _console.Button("Refresh").ClickAsync();
        await Expect(_console.Text("1 key in total")).ToBeVisibleAsync();
    }

    [ExtendedTheory]
    [InlineData("/y8=")]
    [InlineData("YQpiLw==")]
    public async Task A_new_key_stays_in_a_folder_whose_name_cannot_be_typed(string prefix)
    {
        await _console.GoAsync("/keys?prefix64=" + Uri.EscapeDataString(prefix));
        await _console.AllowAsync("New key here");
        await Expect(Page.GetByLabel("Name", new() { Exact = true })).ToBeFocusedAsync();

        await Page.Keyboard.TypeAsync("x\n");

        await Expect(_console.Text("Key created.")).ToBeVisibleAsync();
        Assert.NotNull(await _client.GetAsync((byte[])[.. Convert.FromBase64String(prefix), (byte)'x']));
    }

    [ExtendedFact]
    public async Task JSON_and_YAML_show_invisible_characters()
    {
        await _client.PutAsync("/app/k", "{\"ro\u200ble\":\"\u202enimda\"}");
        await _console.GoAsync("/keys?key=/app/k");
        await Expect(Page.Locator("pre.json .escape")).ToHaveTextAsync([@"\u200b", @"\u202e"]);

        await _console.Text("YAML").ClickAsync();

        await Expect(Page.Locator("pre.yaml .escape")).ToHaveTextAsync([@"\u200b", @"\u202e"]);
    }

    [ExtendedFact]
    public async Task Format_leaves_invalid_JSON_as_it_is()
    {
        await _client.PutAsync("/app/k", "{}");
        await EditAsync("");
        foreach (string invalid in (string[])["{\"a\":1}}", "{a: http://b, c}"])
        {
            await Area.FillAsync(invalid);
            await _console.Button("Format").ClickAsync();
            await Expect(_console.Text("Only valid JSON can be formatted.")).ToBeVisibleAsync();
            await Expect(Area).ToHaveValueAsync(invalid);
        }

        await Area.FillAsync("{\"a\":1}");
        await _console.Button("Format").ClickAsync();
        await Expect(Area).ToHaveValueAsync("{\n  \"a\": 1\n}");
    }

    [ExtendedFact]
    public async Task A_filter_shows_the_prefix_that_applies()
    {
        ILocator filter = Page.GetByLabel("Key prefix");
        await _console.GoAsync("/live");
        await filter.FillAsync("/app/");
        await Expect(Page).ToHaveURLAsync("/console/live?prefix=/app/");
        await _console.Link("Live").ClickAsync();
        await Expect(filter).ToHaveValueAsync("");

        foreach (string view in (string[])["/live", "/history"])
        {
            await _console.GoAsync(view + "?prefix64=_y8");
            await Expect(filter).ToHaveValueAsync(@"\xff/");
        }
    }

    private async Task<string?> ValueAsync(string key) => (await _client.GetAsync(key))?.Value.ToString();

    private async Task EditAsync(string value)
    {
        await _console.GoAsync("/keys?key=/app/k");
        await _console.AllowAsync("Edit");
        await Area.FillAsync(value);
    }

    /// <summary>Sends the second half of a double click, once the button would accept a click.</summary>
    private async Task SecondClickAsync(ILocator button)
    {
        await Expect(button).ToBeEnabledAsync();
        await button.HoverAsync();
        await Page.Mouse.DownAsync(new() { ClickCount = 2 });
        await Page.Mouse.UpAsync(new() { ClickCount = 2 });
    }

    /// <summary>Confirms the open dialog. The member makes the change, but the page gets no response.</summary>
    private async Task LoseResponseAsync()
    {
        bool isLost = false;
        await Page.RouteAsync("**/api/key*", async route =>
        {
            if (isLost || route.Request.Method == "GET")
            {
                await route.FallbackAsync();
                return;
            }

            isLost = true;
            await route.FetchAsync();
            await route.AbortAsync();
        });
        await Confirm.ClickAsync();
        await Expect(Page.Locator("dialog").GetByRole(AriaRole.Alert)).ToBeVisibleAsync();
    }
}
