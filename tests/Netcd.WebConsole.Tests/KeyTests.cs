using System.Text;
using System.Text.Json;
using Netcd.Client;
using Netcd.Testing;
using Netcd.WebConsole.Sessions;

namespace Netcd.WebConsole.Tests;

public sealed class KeyTests : IAsyncLifetime
{
    private InMemoryEtcd _etcd = null!;
    private EtcdClient _client = null!;
    private ConsoleClient _console = null!;

    public async Task InitializeAsync()
    {
        _etcd = await InMemoryEtcd.StartAsync();
        _client = _etcd.CreateClient();
        _console = new ConsoleClient(new ConsoleSettings(_client.Options));
    }

    public async Task DisposeAsync()
    {
        await _console.DisposeAsync();
        await _client.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [Fact]
    public async Task A_value_above_the_message_limit_is_not_reported_as_an_outage()
    {
        TestExchange refused = await _console.SendAsync("PUT", "key", Write("k", new string('v', 3 << 20), null));

        Assert.Equal(413, refused.Status);
    }

    [Fact]
    public async Task A_restore_covers_exactly_one_deletion()
    {
        long lease = (await _client.Leases.GrantAsync(3000)).ID;
        await Task.WhenAll(Enumerable.Range(0, 300).Select(i => _client.Kv.PutAsync($"a/{i}", "old")));
        await _client.Kv.PutAsync("a/leased", "old", lease);
        await _client.Kv.PutAsync($"a/lock/{lease:x}", "", lease);
        await _client.Kv.DeleteAsync("a/0");
        long revision = (await _client.Kv.DeleteAsync(EtcdKeys.Prefix("a/"))).Header.Revision;
        await _client.Kv.PutAsync("a/1", "new");
        await _client.Kv.PutAsync("a/2", "deleted again");
        await _client.Kv.DeleteAsync("a/2");
        string call = $"restore?revision={revision}&prefix={Url("a/")}";

        const string Counts = """{"restored":298,"existing":1,"skipped":1}""";
        Assert.Equal(Counts, (await _console.SendAsync("GET", call)).Text);
        Assert.Equal(Counts, (await _console.SendAsync("POST", call)).Text);
        Assert.Equal(299, await _client.CountAsync(EtcdKeys.Prefix("a/")));
        Assert.Equal("new", (await _client.GetAsync("a/1"))!.Value.ToString());
        Assert.Equal(lease, (await _client.GetAsync("a/leased"))!.LeaseId);

        await _client.Kv.CompactAsync(revision);
        Assert.Equal(410, (await _console.SendAsync("POST", call)).Status);
    }

    [Theory]
    [InlineData("k8s:enc:aescbc:v1:old:x", "aescbc:v1:old")]
    [InlineData("""{"kind":"Secret","metadata":{"uid":"1","deletionTimestamp":"2026"}}""", "Terminating")]
    public async Task An_object_that_would_do_harm_or_not_stay_is_not_restored(string value, string reason)
    {
        const string Key = "/registry/secrets/shop/a";
        await _client.Kv.PutAsync("/registry/secrets/bank/a", value.Replace("old", "new"));
        await _client.Kv.PutAsync(Key, value);
        long revision = (await _client.Kv.DeleteAsync(Key)).Header.Revision;

        var refusal = await _console.SendAsync("POST", $"restore?revision={revision}&prefix={Url("/registry/")}");

        Assert.Contains(reason, refusal.Text);
        Assert.Null(await _client.GetAsync(Key));
    }

    [Fact]
    public async Task A_level_shows_folders_with_the_number_of_their_keys()
    {
        foreach (string key in (string[])["a", "a/1", "a/2/x", "a/2/y", "b/1", "c"])
        {
            await _client.Kv.PutAsync(key, "v");
        }

        JsonElement root = await _console.GetAsync("keys");
        Assert.Equal(6, root.GetProperty("total").GetInt64());
        Assert.Equal(["a", "a/ 3", "b/ 1", "c"], Entries(root));
        Assert.Equal(["1", "2/ 2"], Entries(await _console.GetAsync("keys?prefix=" + Url("a/"))));
        Assert.Equal(["a", "a/1", "a/2/x", "a/2/y", "b/1", "c"], Entries(await _console.GetAsync("keys?separator=")));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(7)]
    public async Task Pages_of_any_size_show_each_entry_once(int limit)
    {
        string[] expected = [.. Enumerable.Range(0, 12).Select(static i => i % 3 == 0 ? $"{i:00}" : $"{i:00}/ {i * 5}")];
        for (int i = 0; i < 12; i++)
        {
            for (int k = 0; k < (i % 3 == 0 ? 1 : i * 5); k++)
            {
                await _client.Kv.PutAsync(i % 3 == 0 ? $"{i:00}" : $"{i:00}/{k}", "v");
            }
        }

        var shown = new List<string>();
        string after = "";
        do
        {
            JsonElement page = await _console.GetAsync($"keys?limit={limit}&after={after}");
            Assert.InRange(page.GetProperty("entries").GetArrayLength(), 1, limit);
            shown.AddRange(Entries(page));
            after = page.GetProperty("next").GetString()?.Replace('+', '-').Replace('/', '_') ?? "";
        }
        while (after.Length > 0);

        Assert.Equal(expected, shown);
    }

    [Fact]
    public async Task Keys_are_any_bytes()
    {
        byte[] odd = [0xff, 0xfe, (byte)'<', 0, (byte)'"'];
        await _client.Kv.PutAsync(odd, "<script>+/+</script>");
        JsonElement entry = (await _console.GetAsync("keys")).GetProperty("entries")[0];
        Assert.Equal(odd, entry.GetProperty("key").GetBytesFromBase64());
        JsonElement read = await _console.GetAsync("key?key=" + Convert.ToBase64String(odd).Replace('+', '-').Replace('/', '_'));
        Assert.Equal("<script>+/+</script>", Text(read.GetProperty("value")));
    }

    [Fact]
    public async Task A_write_takes_place_only_if_the_key_is_as_it_was_seen()
    {
        long first = (await _client.Kv.PutAsync("k", "1")).Header.Revision;
        TestExchange written = await _console.SendAsync("PUT", "key", Write("k", "2", first));
        Assert.Equal((200, first + 1), (written.Status, written.Json.GetProperty("revision").GetInt64()));

        TestExchange refused = await _console.SendAsync("PUT", "key", Write("k", "3", first));
        Assert.Equal((409, "conflict", "2"), (refused.Status, refused.Json.GetProperty("code").GetString(), Text(refused.Json.GetProperty("current").GetProperty("value"))));
        Assert.Equal(409, (await _console.SendAsync("PUT", "key", Write("k", "3", 0))).Status);
        Assert.Equal(409, (await _console.SendAsync("DELETE", $"key?key={Url("k")}&ifRevision={first}")).Status);
        Assert.Equal(1, (await _console.SendAsync("DELETE", $"key?key={Url("k")}")).Json.GetProperty("deleted").GetInt64());
    }

    [Fact]
    public async Task A_prefix_is_deleted_only_if_no_key_was_written_since_the_review()
    {
        await _client.Kv.PutAsync("b", "kept");
        long reviewed = (await _client.Kv.PutAsync("a/1", "v")).Header.Revision;
        long later = (await _client.Kv.PutAsync("a/2", "v")).Header.Revision;
        Task<TestExchange> DeleteAsync(string query) => _console.SendAsync("DELETE", "keys?" + query);

        Assert.Equal(400, (await DeleteAsync($"ifRevision={later}")).Status);
        Assert.Equal(400, (await DeleteAsync($"prefix={Url("a/")}")).Status);
        Assert.Equal(409, (await DeleteAsync($"prefix={Url("a/")}&ifRevision={reviewed}")).Status);
        TestExchange done = await DeleteAsync($"prefix={Url("a/")}&ifRevision={later}");

        Assert.Equal(2, done.Json.GetProperty("deleted").GetInt64());
        Assert.Equal(["b"], Entries(await _console.GetAsync("keys")));
    }

    [Fact]
    public async Task All_pages_of_an_export_show_one_revision()
    {
        await Task.WhenAll(Enumerable.Range(0, 80).Select(i => _client.Kv.PutAsync($"a/{i:00}", "old")));
        JsonElement first = await _console.GetAsync("export?limit=40");
        await _client.Kv.PutAsync("a/79", "new");

        string next = Url(Text(first.GetProperty("next")));
        JsonElement rest = await _console.GetAsync($"export?after={next}&revision={first.GetProperty("revision")}");

        JsonElement[] keys =
            [.. first.GetProperty("keys").EnumerateArray(), .. rest.GetProperty("keys").EnumerateArray()];
        Assert.Equal(
            Enumerable.Range(0, 80).Select(static i => $"a/{i:00}=old"),
            keys.Select(static key => $"{Text(key.GetProperty("key"))}={Text(key.GetProperty("value"))}"));
    }

    [Fact]
    public async Task A_read_only_console_changes_nothing()
    {
        await using var console = new ConsoleClient(new ConsoleSettings(_client.Options) { IsReadOnly = true });
        TestExchange refused = await console.SendAsync("PUT", "key", Write("k", "1", null));
        Assert.Equal((403, "readOnly"), (refused.Status, refused.Json.GetProperty("code").GetString()));
        Assert.False((await console.GetAsync("session")).GetProperty("canWrite").GetBoolean());
        Assert.Equal(0, (await _client.Kv.GetAsync("k")).Count);
    }

    [Fact]
    public async Task A_page_of_another_site_changes_nothing()
    {
        Assert.Equal(403, (await _console.SendAsync("PUT", "key", Write("k", "1", null), asPage: false)).Status);
        Assert.Equal(0, (await _client.Kv.GetAsync("k")).Count);
    }

    [Fact]
    public async Task A_search_goes_on_where_it_stopped()
    {
        for (int i = 0; i < 30; i++)
        {
            await _client.Kv.PutAsync($"item/{i:00}/{(i % 3 == 0 ? "Färbe" : "x")}", "v");
        }

        JsonElement first = await _console.GetAsync("search?q=f%C3%A4RB&limit=8");
        Assert.Equal(8, first.GetProperty("matches").GetArrayLength());
        JsonElement rest = await _console.GetAsync("search?q=f%C3%A4RB&limit=8&after=" + Uri.EscapeDataString(first.GetProperty("next").GetString()!));
        Assert.Equal(2, rest.GetProperty("matches").GetArrayLength());
        Assert.Equal(JsonValueKind.Null, rest.GetProperty("next").ValueKind);
    }

    [Fact]
    public async Task History_goes_back_beyond_deletions_to_the_compaction()
    {
        await _client.Kv.PutAsync("k", "1");
        await _client.Kv.PutAsync("k", "2");
        await _client.Kv.DeleteAsync("k");
        await _client.Kv.PutAsync("other", "x");
        await _client.Kv.PutAsync("k", "3");
        await _client.Kv.PutAsync("k", "4");
        JsonElement all = await _console.GetAsync("history?key=" + Url("k"));
        Assert.Equal(["put 4", "put 3", "delete ", "put 2", "put 1"], Changes(all));
        Assert.True(all.GetProperty("isComplete").GetBoolean());

        await _client.Kv.CompactAsync(3, physical: true);
        JsonElement left = await _console.GetAsync("history?key=" + Url("k"));
        Assert.Equal(["put 4", "put 3", "delete ", "put 2"], Changes(left));
        Assert.True(left.GetProperty("isComplete").GetBoolean());

        await _client.Kv.DeleteAsync("k");
        Assert.Equal("delete ", Changes(await _console.GetAsync("history?key=" + Url("k")))[0]);
    }

    [Fact]
    public async Task Deleted_keys_are_found_with_what_they_were()
    {
        await _client.Kv.PutAsync("a/1", "one");
        await _client.Kv.PutAsync("a/2", "two");
        await _client.Kv.PutAsync("b/1", "other");
        await _client.Kv.DeleteAsync(EtcdKeys.All);
        await _client.Kv.PutAsync("a/2", "back");
        JsonElement gone = await _console.GetAsync("deleted?prefix=" + Url("a/"));
        JsonElement key = Assert.Single(gone.GetProperty("keys").EnumerateArray());
        Assert.Equal(("a/1", "one"), (Text(key.GetProperty("key")), Text(key.GetProperty("lastValue"))));
        Assert.True(gone.GetProperty("isComplete").GetBoolean());
    }

    [Fact]
    public async Task A_watch_sends_changes_until_the_viewer_leaves()
    {
        var exchange = new TestExchange("GET", "/console/api/watch", "prefix=" + Url("a/"), null);
        await using var site = new ConsoleSite(new ConsoleSettings(_client.Options));
        Task watching = site.HandleAsync(exchange).AsTask();
        await exchange.SentAsync(": open");
        await _client.Kv.PutAsync("b", "not asked for");
        await _client.Kv.PutAsync("a/1", "one");
        await _client.Kv.PutAsync("a/1", "two");
        await exchange.SentAsync(Convert.ToBase64String("two"u8));
        await exchange.Left.CancelAsync();
        await watching;
        string[] lines = exchange.Text.Split('\n');
        Assert.Equal(2, lines.Count(static line => line == "event: change"));
        JsonElement last = JsonDocument.Parse(lines.Last(static line => line.StartsWith("data: ", StringComparison.Ordinal))["data: ".Length..]).RootElement;
        Assert.Equal(("a/1", "two", "one"), (Text(last.GetProperty("key")), Text(last.GetProperty("value")), Text(last.GetProperty("previous"))));
    }

    [Theory]
    [InlineData("key", 400)]
    [InlineData("key?key=!!", 400)]
    [InlineData("key?key=bm9uZQ", 404)]
    [InlineData("key?key=bm9uZQ&revision=99999", 400)]
    [InlineData("keys?limit=many", 400)]
    [InlineData("search", 400)]
    public async Task Bad_requests_are_told_why(string call, int status)
    {
        TestExchange refused = await _console.SendAsync("GET", call);
        Assert.Equal(status, refused.Status);
        Assert.NotEqual("", refused.Json.GetProperty("error").GetString());
    }

    private static string Url(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text)).TrimEnd('=').Replace('+', '-').Replace('/', '_');

    private static string Text(JsonElement base64) => Encoding.UTF8.GetString(base64.GetBytesFromBase64());

    private static string Write(string key, string value, long? ifRevision) =>
        $$"""{"key":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(key))}}","value":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(value))}}","ifRevision":{{ifRevision?.ToString() ?? "null"}},"lease":null}""";

    private static string[] Entries(JsonElement level) =>
        [.. level.GetProperty("entries").EnumerateArray().Select(static e => e.GetProperty("name").GetString() + (e.GetProperty("isPrefix").GetBoolean() ? " " + e.GetProperty("count").GetInt64() : ""))];

    private static string[] Changes(JsonElement history) =>
        [.. history.GetProperty("changes").EnumerateArray().Select(static c => c.GetProperty("kind").GetString() + " " + (c.GetProperty("value").ValueKind == JsonValueKind.Null ? "" : Text(c.GetProperty("value"))))];
}
