using Microsoft.Playwright;
using Netcd.Client;
using Netcd.Client.Concurrency;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

/// <summary>The page writes only what the user meant, shows what is stored, and always offers a way on.</summary>
[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class EditingPageTests(Chromium browser) : IAsyncLifetime
{
    private InMemoryEtcd _etcd = null!;
    private EtcdClient _client = null!;

    public async Task InitializeAsync()
    {
        _etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        _client = _etcd.CreateClient(new() { RequestTimeout = null });
        await _client.PutAsync("/app/k", "old");
    }

    public async Task DisposeAsync()
    {
        await _client.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [ExtendedFact]
    public async Task A_restored_key_gets_its_lease_back_and_loses_it_only_on_request()
    {
        long lease = (await _client.Leases.GrantAsync(3600)).ID;
        await _client.PutAsync("leased", "v", new PutOptions { LeaseId = lease });
        await _client.DeleteAsync("leased");
        await using ConsolePage console = await OpenAsync("/history");
        await console.AllowAsync("Restore");
        await console.Button("Write").ClickAsync();
        await Expect(console.Text("Saved at revision")).ToBeVisibleAsync();
        Assert.Equal(lease, (await _client.GetAsync("leased"))!.LeaseId);

        await _client.Leases.RevokeAsync(lease);
        await console.GoAsync("/history?key=leased");
        await console.Button("Restore").ClickAsync();
        await console.Button("Write").ClickAsync();
        await Expect(console.Button("Restore without a lease")).ToBeVisibleAsync();
        Assert.Null(await _client.GetAsync("leased"));
        await console.Button("Restore without a lease").ClickAsync();
        await Expect(console.Text("Saved at revision")).ToBeVisibleAsync();
    }

    [ExtendedFact]
    public async Task A_released_lock_is_not_restored()
    {
        await using IEtcdSession session = await _client.OpenSessionAsync(TimeSpan.FromHours(1));
        HeldLock held = await session.LockAsync("job");
        await held.DisposeAsync();
        await using ConsolePage console = await OpenAsync("/history");

        await console.AllowAsync("Restore");
        await console.Button("Write").ClickAsync();

        await Expect(console.Text("belonged to a lock")).ToBeVisibleAsync();
        Assert.Null(await _client.GetAsync(held.Key));
    }

    [ExtendedFact]
    public async Task A_tab_that_became_read_only_asks_before_an_open_editor_writes()
    {
        await using ConsolePage console = await EditAsync();
        await console.Button("editing").ClickAsync();
        await console.Button("Review the change").ClickAsync();

        await console.Button("Write").ClickAsync();
        await console.Button("Stay read-only").ClickAsync();

        await Expect(console.Text("nothing was changed")).ToBeVisibleAsync();
        Assert.Equal("old", (await _client.GetAsync("/app/k"))?.Value);
        await console.AllowAsync("Write");
        await Expect(console.Text("Saved at revision")).ToBeVisibleAsync();
    }

    [ExtendedFact]
    public async Task A_reload_asks_before_it_discards_an_edit()
    {
        await using ConsolePage console = await EditAsync();
        var asked = new TaskCompletionSource<IDialog>(TaskCreationOptions.RunContinuationsAsynchronously);
        console.Page.Dialog += (_, dialog) => asked.TrySetResult(dialog);

        await console.Page.EvaluateAsync("void setTimeout(() => location.reload())");
        await (await Soon.Async(asked.Task)).DismissAsync();

        await Expect(console.Page.Locator("textarea")).ToHaveValueAsync("new");
        await console.Button("Cancel").ClickAsync();
        await console.Page.ReloadAsync();
    }

    [ExtendedFact]
    public async Task The_name_of_a_new_key_continues_its_prefix()
    {
        await using ConsolePage console = await OpenAsync("/keys?prefix=/app/");
        await console.AllowAsync("New key here");
        await Expect(console.Page.GetByLabel("Name", new() { Exact = true })).ToBeFocusedAsync();

        await console.Page.Keyboard.TypeAsync("x\n");

        await Expect(console.Headline).ToHaveTextAsync("/app/x");
    }

    [ExtendedFact]
    public async Task A_conflict_in_the_delete_dialog_shows_the_change_and_lets_the_user_decide()
    {
        await using ConsolePage console = await OpenAsync("/keys?key=/app/k");
        await console.AllowAsync("Delete");
        ILocator dialog = console.Page.GetByRole(AriaRole.Dialog, new() { Name = "Delete this key?" });
        await Expect(dialog).ToBeVisibleAsync();
        await _client.PutAsync("/app/k", "newer");

        await dialog.GetByRole(AriaRole.Button, new() { Name = "Delete" }).ClickAsync();
        await Expect(dialog.Locator(".diff .new")).ToContainTextAsync("newer");
        await console.Button("Delete anyway").ClickAsync();
        await console.Button("Undo").ClickAsync();

        await Expect(console.Page.Locator("pre")).ToHaveTextAsync("newer");
    }

    [ExtendedFact]
    public async Task The_tree_follows_restores_and_other_clients()
    {
        await _client.CommitAsync(new EtcdTransaction().Put("/app/gone1", "v").Put("/app/gone2", "v"));
        await _client.DeleteAsync(EtcdKeys.Prefix("/app/gone"));
        await using ConsolePage console = await OpenAsync("/keys");
        await Expect(console.Item("k")).ToHaveCountAsync(1);
        await console.Page.GetByRole(AriaRole.Link, new() { Name = "History" }).ClickAsync();
        await console.AllowAsync("Restore all");
        await console.Button("Restore 2 keys").ClickAsync();
        await Expect(console.Text("Restored 2 keys.")).ToBeVisibleAsync();
        await console.Page.GetByRole(AriaRole.Link, new() { Name = "Keys", Exact = true }).ClickAsync();
        await Expect(console.Item("gone")).ToHaveCountAsync(2);

        await _client.CommitAsync(new EtcdTransaction().Put("/web/1", "v").Delete("/app/gone1"));

        await console.PollUntilAsync(console.Item("web/"));
        await Expect(console.Item("gone")).ToHaveTextAsync(["gone2"]);
    }

    [ExtendedFact]
    public async Task Bytes_and_spaces_that_cannot_be_seen_are_shown()
    {
        string[] names = ["a b", "a  b", "a b ", "a\u00a0b"];
        await Task.WhenAll(names.Select(name => _client.PutAsync("s/" + name, name)));
        await _client.PutAsync("s/number", new byte[] { 0, 0, 0, 0, 0, 0, 0, 0x2a });
        await using ConsolePage console = await OpenAsync("/keys?prefix=s/");
        string[] shown = [@"a\x20\x20b", "a b", @"a b\x20", @"a\xa0b"];

        await Expect(console.Page.Locator("table a")).ToHaveTextAsync([.. shown, "number"]);
        await Expect(console.Page.Locator(".preview")).ToContainTextAsync([.. shown, @"\x00*"]);
        await console.Item("number").ClickAsync();
        await Expect(console.Page.Locator("pre")).ToContainTextAsync("00 00 00 00 00 00 00 2a");
    }

    [ExtendedFact]
    public async Task A_link_that_was_cut_off_says_so()
    {
        await using ConsolePage console = await OpenAsync("/keys?key64=L2Fwc");
        await Expect(console.Headline).ToHaveTextAsync("This link is incomplete");

        await console.GoAsync("/history?key=");
        await Expect(console.Headline).ToHaveTextAsync("Deleted keys");
    }

    [ExtendedFact]
    public async Task Large_and_numerous_deletions_do_not_hide_earlier_ones()
    {
        await _client.DeleteAsync("/app/k");
        await Task.WhenAll(Enumerable.Range(0, 450).Select(i => _client.PutAsync($"{i / 200}/{i}", "v")));
        await _client.DeleteAsync(EtcdKeys.From("1"));
        await using ConsolePage console = await OpenAsync("/history");
        await Expect(console.Text("/app/k")).ToBeVisibleAsync();
        await Expect(console.Text("250 keys deleted")).ToBeVisibleAsync();

        await Task.WhenAll(Enumerable.Range(0, 200).Select(i => _client.DeleteAsync($"0/{i}")));
        await console.Page.ReloadAsync();
        await console.Page.GetByRole(AriaRole.Link, new() { Name = "Earlier deletions" }).ClickAsync();
        await Expect(console.Text("/app/k")).ToBeVisibleAsync();
    }

    private async Task<ConsolePage> EditAsync()
    {
        ConsolePage console = await OpenAsync("/keys?key=/app/k");
        await console.AllowAsync("Edit");
        await console.Page.Locator("textarea").FillAsync("new");
        return console;
    }

    private async Task<ConsolePage> OpenAsync(string view)
    {
        ConsolePage console = await browser.OpenAsync(_etcd.Members[0].Url!);
        await console.GoAsync(view);
        return console;
    }
}
