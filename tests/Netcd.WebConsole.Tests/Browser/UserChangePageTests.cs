using System.Net;
using Microsoft.Extensions.Time.Testing;
using Netcd.Client;
using Netcd.Protocol.Auth;
using Netcd.Testing;
using Netcd.TestSupport;
using Netcd.WebConsole.Local;
using Netcd.WebConsole.Sessions;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

/// <summary>Nothing that a tab knows outlives its user.</summary>
[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class UserChangePageTests(Chromium browser) : IAsyncLifetime
{
    private InMemoryEtcd _etcd = null!;
    private EtcdClient _open = null!;

    public async Task InitializeAsync()
    {
        _etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        _open = _etcd.CreateClient(new() { RequestTimeout = null });
        await _open.CommitAsync(new EtcdTransaction().Put("/secret/plan", "v").Put("/team/list", "v"));
        foreach ((string user, string prefix) in new[] { ("root", "/"), ("ann", "/secret/"), ("bob", "/team/") })
        {
            await _open.Auth.AddRoleAsync(user);
            await _open.Auth.GrantPermissionAsync(user, Permission.Types.Type.Readwrite, EtcdKeys.Prefix(prefix));
            await _open.Auth.AddUserAsync(user, "pass");
            await _open.Auth.GrantRoleAsync(user, user);
        }
    }

    public async Task DisposeAsync()
    {
        await _open.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [ExtendedFact]
    public async Task The_next_user_sees_nothing_of_the_one_who_signed_out()
    {
        await using ConsolePage console = await EditAsAnnAsync(_etcd.Members[0].Url!);

        await console.Page.RunAndWaitForResponseAsync(
            () => console.Button("Sign out ann").ClickAsync(),
            static response => response.Request.Method == "GET" && response.Url.EndsWith("/api/session"));

        await ExpectOnlyBobAsync(console);
        await console.Page.GoBackAsync();
        await Expect(console.Item("list")).ToBeVisibleAsync();
        Assert.DoesNotContain("secret", console.Page.Url + await console.Page.ContentAsync());
    }

    [ExtendedFact]
    public async Task A_sign_out_that_the_server_misses_still_ends_the_access()
    {
        await using ConsolePage console = await EditAsAnnAsync(_etcd.Members[0].Url!);
        await console.Page.RouteAsync(
            "**/api/session",
            static route => route.Request.Method == "DELETE" ? route.AbortAsync() : route.FallbackAsync());

        await console.Button("Sign out ann").ClickAsync();

        await Expect(console.Text("did not confirm")).ToBeVisibleAsync();
        var other = new ConsolePage(await console.Page.Context.NewPageAsync());
        await other.GoAsync("/keys");
        await Expect(other.Headline).ToHaveTextAsync("Sign in");
        await other.Page.CloseAsync();
        await ExpectOnlyBobAsync(console);
    }

    [ExtendedFact]
    public async Task A_change_of_user_in_another_tab_clears_this_one()
    {
        await using ConsolePage console = await EditAsAnnAsync(_etcd.Members[0].Url!);
        var other = new ConsolePage(await console.Page.Context.NewPageAsync());
        await other.GoAsync("/users");

        await other.Button("Sign out ann").ClickAsync();

        await Expect(console.Headline).ToHaveTextAsync("Sign in");
        Assert.DoesNotContain("secret", console.Page.Url + await console.Page.ContentAsync());
    }

    [ExtendedFact]
    public async Task What_was_read_before_auth_enable_is_gone_after_it()
    {
        await using ConsolePage console = await browser.OpenAsync(_etcd.Members[0].Url!);
        await console.GoAsync("/keys?prefix=/secret/");
        await EditAsync(console);

        await _open.Auth.EnableAsync();
        await console.Button("Refresh").ClickAsync();

        await ExpectOnlyBobAsync(console);
    }

    [ExtendedFact]
    public async Task After_a_session_expires_only_the_same_user_gets_the_edit_back()
    {
        var clock = new FakeTimeProvider();
        await using var site = new ConsoleSite(new ConsoleSettings(_open.Options with { Clock = clock }));
        await using LocalServer server = LocalServer.Start(site, new IPEndPoint(IPAddress.Loopback, 0));
        await using ConsolePage console = await EditAsAnnAsync(server.Url);

        await ExpireAsync();
        await console.SignInAsync("ann", "pass");
        await Expect(console.Page.Locator("textarea")).ToHaveValueAsync("unsaved");

        await ExpireAsync();
        await ExpectOnlyBobAsync(console);

        async Task ExpireAsync()
        {
            clock.Advance(TimeSpan.FromHours(25));
            await console.PollUntilAsync(console.Button("Sign in"));
            await Expect(console.Page).ToHaveTitleAsync("Keys · netcd");
            await Expect(console.Button("Sign out ann")).ToHaveCountAsync(0);
        }
    }

    [ExtendedFact]
    public async Task A_paused_live_view_does_not_outlast_auth_enable()
    {
        await using ConsolePage console = await browser.OpenAsync(_etcd.Members[0].Url!);
        await console.GoAsync("/live");
        await Expect(console.Text("Waiting for the next change")).ToBeVisibleAsync();
        await console.Button("Pause").ClickAsync();

        await _open.Auth.EnableAsync();

        await console.PollUntilAsync(console.Button("Sign in"));
    }

    [ExtendedFact]
    public async Task Back_shows_no_address_that_the_previous_user_left_by_skipping_to_the_content()
    {
        await using ConsolePage console = await EditAsAnnAsync(_etcd.Members[0].Url!);
        await console.Page.GetByLabel("Search keys").FillAsync("secret");
        await console.Link("Skip to content").PressAsync("Enter");
        await Expect(console.Page.Locator("#content")).ToBeFocusedAsync();
        await console.Page.EvaluateAsync("location.hash = 'typed'");
        await console.Link("Users").ClickAsync();
        await console.Page.RunAndWaitForResponseAsync(
            () => console.Button("Sign out ann").ClickAsync(),
            static response => response.Request.Method == "GET" && response.Url.EndsWith("/api/session"));
        await console.SignInAsync("bob", "pass");

        for (int step = 0; step < 2; step++)
        {
            await console.Page.GoBackAsync();
            await Expect(console.Item("list")).ToBeVisibleAsync();
            Assert.DoesNotContain("secret", console.Page.Url + await console.Page.ContentAsync());
        }
    }

    [ExtendedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_page_from_the_back_forward_cache_shows_nothing_after_a_sign_out(bool isSameTab)
    {
        var caching = new Chromium { HasBackForwardCache = true };
        await caching.InitializeAsync();
        try
        {
            await _open.Auth.EnableAsync();
            await using ConsolePage console = await caching.OpenAsync(_etcd.Members[0].Url!);
            await console.GoAsync("/keys?key=/secret/plan");
            await console.SignInAsync("ann", "pass");
            await Expect(console.Page.Locator("pre")).ToHaveTextAsync("v");

            // This records what the restored page shows before any response or reload can change it.
            await console.Page.EvaluateAsync("""
                addEventListener('pageshow', () => localStorage.restored = location.href + document.body.innerText)
                """);
            await console.GoAsync("/users");
            var other = new ConsolePage(await console.Page.Context.NewPageAsync());
            await other.GoAsync("/users");
            if (!isSameTab)
            {
                await console.Page.GotoAsync("/version");
            }

            await (isSameTab ? console : other).Button("Sign out ann").ClickAsync();
            await Expect(other.Headline).ToHaveTextAsync("Sign in");
            await Expect(console.Page.Locator("body")).ToContainTextAsync(isSameTab ? "Sign in" : "etcdserver");
            await console.Page.EvaluateAsync(isSameTab ? "history.go(-1)" : "history.go(-2)");

            await other.Page.WaitForFunctionAsync("() => localStorage.restored", null, new() { PollingInterval = 50 });
            Assert.DoesNotContain("secret", await other.Page.EvaluateAsync<string>("localStorage.restored"));
        }
        finally
        {
            await caching.DisposeAsync();
        }
    }

    [ExtendedFact]
    public async Task Refresh_applies_changed_permissions()
    {
        await _open.PutAsync("/other/note", "v");
        await _open.Auth.EnableAsync();
        await using EtcdClient root = _etcd.CreateClient(new() { User = "root", Password = "pass" });
        await using ConsolePage console = await browser.OpenAsync(_etcd.Members[0].Url!);
        await console.Page.Clock.SetFixedTimeAsync(DateTime.Now);
        await console.GoAsync("/keys?key=/team/list");
        await console.SignInAsync("bob", "pass");
        await Expect(console.Button("Edit")).ToBeVisibleAsync();
        await console.Button("Refresh").ClickAsync();

        await root.Auth.RevokePermissionAsync("bob", EtcdKeys.Prefix("/team/"));
        await root.Auth.GrantPermissionAsync("bob", Permission.Types.Type.Read, EtcdKeys.Prefix("/other/"));
        await console.Button("Refresh").ClickAsync();

        await Expect(console.Item("other/")).ToBeVisibleAsync();
        await Expect(console.Item("list")).ToHaveCountAsync(0);
        await Expect(console.Page.Locator("pre")).ToHaveCountAsync(0);
        await Expect(console.Button("New key")).ToHaveCountAsync(0);
    }

    [ExtendedFact]
    public async Task An_edit_keeps_a_lease_that_has_keys_of_other_users()
    {
        long lease = (await _open.Leases.GrantAsync(600)).ID;
        await _open.CommitAsync(new EtcdTransaction().Put("/secret/plan", "v", lease).Put("/team/list", "v", lease));
        await using ConsolePage console = await EditAsAnnAsync(_etcd.Members[0].Url!);

        await console.Button("Review the change").ClickAsync();
        await console.Button("Write").ClickAsync();

        await Expect(console.Page.Locator("pre")).ToHaveTextAsync("unsaved");
        await Expect(console.Page.Locator(".facts")).ToContainTextAsync($"{lease:x}");
    }

    private static async Task EditAsync(ConsolePage console)
    {
        await console.Item("plan").ClickAsync();
        await console.AllowAsync("Edit");
        await console.Page.Locator("textarea").FillAsync("unsaved");
    }

    private static async Task ExpectOnlyBobAsync(ConsolePage console)
    {
        await console.SignInAsync("bob", "pass");
        await Expect(console.Item("list")).ToBeVisibleAsync();
        await Expect(console.Button("read-only")).ToBeVisibleAsync();
        Assert.DoesNotMatch("secret|unsaved", console.Page.Url + await console.Page.ContentAsync());
    }

    private async Task<ConsolePage> EditAsAnnAsync(string url)
    {
        await _open.Auth.EnableAsync();
        ConsolePage console = await browser.OpenAsync(url);
        await console.Page.GotoAsync(url.Contains('?') ? url : "/console");
        await console.GoAsync("/keys?prefix=/secret/");
        await console.SignInAsync("ann", "pass");
        await EditAsync(console);
        return console;
    }
}
