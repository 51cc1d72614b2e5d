using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Netcd.Client;
using Netcd.Protocol.Auth;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

/// <summary>The page shows what exists now, under the right name, and offers only what can succeed.</summary>
[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class CurrentStatePageTests(Chromium browser) : IAsyncLifetime
{
    private InMemoryEtcd _etcd = null!;
    private EtcdClient _client = null!;
    private ConsolePage _console = null!;

    private IPage Page => _console.Page;

    public async Task InitializeAsync()
    {
        _etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        _client = _etcd.CreateClient(new() { RequestTimeout = null });
        await _client.PutAsync("/c/b", "of b");
        await _client.PutAsync("/c/c", "of c");
        _console = await browser.OpenAsync(_etcd.Members[0].Url!);
    }

    public async Task DisposeAsync()
    {
        await _console.DisposeAsync();
        await _client.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [ExtendedFact]
    public async Task History_has_the_value_that_a_compaction_kept_and_names_the_compaction()
    {
        await _client.PutAsync("/c/c", "again");
        await _client.Kv.CompactAsync(await _client.PutAsync("/other", "v"));
        await _client.DeleteAsync("/c/b");

        await _console.GoAsync("/history?key=/c/c");
        await Expect(_console.Text("revision 5 was compacted")).ToBeVisibleAsync();
        await _console.GoAsync("/history?key=/c/b");
        await Expect(Page.Locator(".diff .old")).ToContainTextAsync("of b");
        await _console.AllowAsync("Restore");
        await _console.Button("Write").ClickAsync();

        await Expect(_console.Text("Saved at revision 7")).ToBeVisibleAsync();
        Assert.Equal("of b", await ValueAsync("/c/b"));
    }

    [ExtendedTheory]
    [InlineData("/history?key=/c/c", "/history?key=/c/b", "history", ".changes li")]
    [InlineData("/history?prefix=/c/", "/history?prefix=/d/", "deleted", ".deletion")]
    public async Task A_view_shows_nothing_of_the_previous_key_while_it_waits(
        string first, string second, string call, string content)
    {
        await _client.DeleteAsync("/c/b");
        await _console.GoAsync(first);
        await Expect(Page.Locator(content)).ToHaveCountAsync(1);
        await Page.RouteAsync($"**/api/{call}?*", static _ => { });

        await Page.RunAndWaitForRequestAsync(
            () => Page.EvaluateAsync(
                "(url) => { history.pushState(history.state, '', url); dispatchEvent(new PopStateEvent('popstate')); }",
                "/console" + second),
            $"**/api/{call}?*");

        Assert.Equal(0, await Page.Locator(content).CountAsync());
    }

    [ExtendedFact]
    public async Task A_change_during_a_pause_has_the_time_at_which_it_was_made()
    {
        await _console.GoAsync("/live");
        await Expect(_console.Text("Waiting for the next change")).ToBeVisibleAsync();
        await _console.Button("Pause").ClickAsync();
        await _client.PutAsync("/c/b", "changed");
        await Page.Clock.SetFixedTimeAsync(DateTime.Now.AddHours(3));

        await _console.Button("Resume").ClickAsync();

        // The browser and the test have the same time zone.
        TimeOnly shown = TimeOnly.Parse(await Page.Locator(".events time").InnerTextAsync());
        TimeOnly now = TimeOnly.FromDateTime(DateTime.Now);
        Assert.True(shown.IsBetween(now.AddHours(-1), now.AddHours(1)), $"{shown}");
    }

    [ExtendedFact]
    public async Task The_overview_shows_the_id_of_the_cluster_that_responds_now()
    {
        await using InMemoryEtcd restored = await InMemoryEtcd.StartAsync(2, options: new() { OpenPorts = true });
        await using EtcdClient client = restored.CreateClient(new() { RequestTimeout = null });
        string id = $"{(await client.Maintenance.StatusAsync()).Header.ClusterId:x}";
        await _console.GoAsync("");
        await Expect(Page.Locator(".about code")).Not.ToHaveTextAsync(id);

        await Page.RouteAsync("**/api/*", route => route.ContinueAsync(
            new() { Url = route.Request.Url.Replace(_etcd.Members[0].Url!, restored.Members[0].Url) }));

        await _console.PollUntilAsync(_console.Text(id));
    }

    [ExtendedFact]
    public async Task Search_results_follow_the_keys()
    {
        await _console.GoAsync("/keys?q=/c/");
        await Expect(Page.Locator(".found li")).ToHaveCountAsync(2);

        await _client.DeleteAsync("/c/b");

        await _console.PollUntilAsync(_console.Link("/c/b"), isShown: false);
        await Expect(Page.Locator(".found li")).ToHaveTextAsync(["/c/c"]);
    }

    [ExtendedFact]
    public async Task An_edit_whose_lease_has_ended_can_be_written_without_it()
    {
        long lease = (await _client.Leases.GrantAsync(600)).ID;
        await _client.PutAsync("/c/b", "leased", new PutOptions { LeaseId = lease });
        await EditAsync("mine");
        await _client.Leases.RevokeAsync(lease);

        await _console.Button("Write").ClickAsync();
        await _console.Button("Overwrite").ClickAsync();
        await _console.Button("Write without a lease").ClickAsync();

        await Expect(_console.Text("Saved at revision")).ToBeVisibleAsync();
        Assert.Equal("mine", await ValueAsync("/c/b"));
    }

    [ExtendedFact]
    public async Task A_value_that_is_too_large_is_refused_with_the_limit()
    {
        await _console.GoAsync("/keys");
        await _console.AllowAsync("New key");
        await Page.GetByLabel("Name", new() { Exact = true }).FillAsync("/large");

        // The browser takes long to lay out so much text, and a form can do without that.
        await Page.Locator("textarea").EvaluateAsync(
            "(area) => { area.style.display = 'none'; area.value = 'x'.repeat(1_700_000); }");
        await _console.Button("Create").ClickAsync();

        await Expect(Page.GetByRole(AriaRole.Alert)).ToContainTextAsync(new Regex("1572864.*--max-request-bytes"));
    }

    [ExtendedFact]
    public async Task An_edit_keeps_the_ending_of_each_line()
    {
        await _client.PutAsync("/c/b", "one\r\ntwo\nthree\rfour\r\nfive\nsix");

        await EditAsync("one\nnew\ntwo\nthree\n4\nsix");
        await _console.Button("Write").ClickAsync();

        await Expect(_console.Text("Saved at revision")).ToBeVisibleAsync();
        Assert.Equal("one\r\nnew\r\ntwo\nthree\r4\r\nsix", await ValueAsync("/c/b"));
    }

    [ExtendedFact]
    public async Task Revisions_can_be_pasted_into_commands()
    {
        await Task.WhenAll(Enumerable.Range(0, 1000).Select(_ => _client.PutAsync("/other", "")));
        await _client.PutAsync("/c/b", "late");
        await _client.DeleteAsync("/c/c");

        foreach (string view in (string[])["", "/keys?key=/c/b", "/keys?prefix=/c/", "/history?key=/c/b", "/history"])
        {
            await _console.GoAsync(view);
            await Expect(Page.Locator("main")).ToContainTextAsync(new Regex("100[45]"));
        }
    }

    [ExtendedFact]
    public async Task Changes_are_offered_only_where_the_user_may_write()
    {
        await _client.CommitAsync(new EtcdTransaction().Put("/own/k", "v").Put("/c/b", "again").Delete("/c/c"));
        foreach (string user in (string[])["root", "ann"])
        {
            await _client.Auth.AddRoleAsync(user);
            await _client.Auth.AddUserAsync(user, "pass");
            await _client.Auth.GrantRoleAsync(user, user);
        }

        await _client.Auth.GrantPermissionAsync("ann", Permission.Types.Type.Read, EtcdKeys.Prefix("/c/"));
        await _client.Auth.GrantPermissionAsync("ann", Permission.Types.Type.Readwrite, EtcdKeys.Prefix("/own/"));
        await _client.Auth.EnableAsync();
        await _console.GoAsync("/keys?key=/own/k");
        await _console.SignInAsync("ann", "pass");
        ILocator changes = Page.GetByRole(AriaRole.Button, new() { NameRegex = new("Edit|Delete|Restore|key here") });
        await Expect(changes).ToHaveCountAsync(2);

        (string View, string Content, int Changes)[] views =
        [
            ("/keys?key=/c/b", ".actions", 0),
            ("/keys?prefix=/c/", ".actions", 0),
            ("/keys?prefix=/", ".actions", 1),
            ("/keys?prefix=/own/", ".actions", 2),
            ("/history?key=/c/c", ".toolbar", 0),
            ("/history", ".deletion", 0),
        ];
        foreach ((string view, string content, int count) in views)
        {
            await _console.GoAsync(view);
            await Expect(Page.Locator(content).First).ToBeVisibleAsync();
            Assert.Equal((view, count), (view, await changes.CountAsync()));
        }
    }

    private async Task EditAsync(string text)
    {
        await _console.GoAsync("/keys?key=/c/b");
        await _console.AllowAsync("Edit");
        await Page.Locator("textarea").FillAsync(text);
        await _console.Button("Review the change").ClickAsync();
    }

    private async Task<string?> ValueAsync(string key) => (await _client.GetAsync(key))?.Value.ToString();
}
