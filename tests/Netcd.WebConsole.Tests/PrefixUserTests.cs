using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Checks;
using Netcd.Protocol.Auth;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.WebConsole.Tests;

/// <summary>A user who may read only some keys gets exactly those, and causes no denials.</summary>
public sealed class PrefixUserTests
{
    [Fact]
    public async Task Every_view_shows_the_permitted_keys_without_a_denial()
    {
        using var temp = new TempFolder();
        await using (InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions
        {
            OpenPorts = true,
            RootPassword = "secret",
            Configure = options => options with { Audit = new() { Path = temp["audit.log"] } },
        }))
        {
            await using EtcdClient root = etcd.CreateClient();
            long lease = await FillAsync(root);
            using var http = new HttpClient { BaseAddress = new Uri(etcd.Members[0].Url + "/console/api/") };
            http.DefaultRequestHeaders.Add("X-Netcd-Console", "1");
            Task<JsonElement> GetAsync(string call) => http.GetFromJsonAsync<JsonElement>(call);
            await GetAsync("overview");
            Assert.Equal(0, (await GetAsync("series")).GetProperty("points").GetArrayLength());
            (await http.PostAsJsonAsync("session", new { name = "ann", password = "pass" })).EnsureSuccessStatusCode();

            await GetAsync("overview");
            await GetAsync("load");
            await GetAsync("largest");
            Assert.Equal(["app/", "web/"], Keys(await GetAsync("keys"), "entries"));
            Assert.True((await GetAsync("keys")).GetProperty("isComplete").GetBoolean());
            Assert.Equal(["app/1", "web/1"], Keys(await GetAsync("search?q=1"), "matches"));
            Assert.Equal(["web/1"], Keys(await GetAsync("search?q=1&after=YXBwLzE"), "matches"));
            Assert.Equal(["app/1", "web/1"], Keys(await GetAsync("export"), "keys"));
            Assert.Equal(["web/old"], Keys(await GetAsync("deleted"), "keys"));
            Assert.Equal(1, (await GetAsync("live")).GetProperty("leases").GetProperty("total").GetInt32());
            Assert.Equal(1, (await GetAsync($"lease?id={lease:x}")).GetProperty("keys").GetArrayLength());
            Assert.Equal(3000, (await GetAsync("key?key=YXBwLzE")).GetProperty("lease").GetProperty("ttl").GetInt32());
            Assert.Equal(1, (await GetAsync("users")).GetProperty("users").GetArrayLength());
            Assert.Equal(["app/1", "web/1"], await WatchAsync(http, count: 2));
            await http.PostAsJsonAsync("session", new { name = "root", password = "wrong" });
        }

        string log = await File.ReadAllTextAsync(temp["audit.log"]);
        Assert.DoesNotContain("PermissionDenied", log, StringComparison.Ordinal);
        Assert.Matches("\"address\":\"127.*Authenticate.*InvalidArgument", log);
    }

    [Fact]
    public async Task A_shortened_list_says_so()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient client = etcd.CreateClient();
        var survey = new Live.LeaseSurvey(client, null, KeyAccess.Open, new(client.Kv));
        Assert.True((await survey.ReadAsync(default)).Leases.IsComplete);

        await Task.WhenAll(Enumerable.Range(0, 301).Select(_ => client.Leases.GrantAsync(3000)));

        Assert.False((await survey.ReadAsync(default)).Leases.IsComplete);
    }

    [Theory]
    [InlineData("a", "d", "a-d")]
    [InlineData("b", "z", "b-e m-m\0 x-z")]
    [InlineData("f", "m", "")]
    [InlineData("y", "\0", "y-\0")]
    public void A_range_is_cut_to_the_union_of_the_read_permissions(string start, string end, string expected)
    {
        static Permission Of(EtcdBytes key, EtcdBytes end, Permission.Types.Type type = Permission.Types.Type.Read) =>
            new() { Key = key, RangeEnd = end, PermType = type };
        var access = new KeyAccess(
            [Of("c", "e"), Of("a", "c"), Of("m", ""), Of("x", "\0"), Of("f", "h", Permission.Types.Type.Write)]);

        IReadOnlyList<KeyRange> parts = access.Within(KeyRange.Between(start, end));

        Assert.Equal(expected, string.Join(' ', parts.Select(static part => $"{part.Start}-{part.End}")));
    }

    /// <summary>Adds the user ann, who may read app/ and web/. Returns a lease shared with another key.</summary>
    internal static async Task<long> FillAsync(EtcdClient root)
    {
        await root.Auth.AddRoleAsync("team");
        await root.Auth.GrantPermissionAsync("team", Permission.Types.Type.Read, EtcdKeys.Prefix("app/"));
        await root.Auth.GrantPermissionAsync("team", Permission.Types.Type.Readwrite, EtcdKeys.Prefix("web/"));
        await root.Auth.AddUserAsync("ann", "pass");
        await root.Auth.GrantRoleAsync("ann", "team");
        long lease = (await root.Leases.GrantAsync(3000)).ID;
        await root.Kv.Txn()
            .Then(Operation.Put("app/1", "v", lease), Operation.Put("other/1", "v", lease)).CommitAsync();
        foreach (string key in (string[])["web/1", "web/old", "other/old"])
        {
            await root.PutAsync(key, "v");
        }

        await root.DeleteAsync("web/old");
        await root.DeleteAsync("other/old");
        return lease;
    }

    private static string KeyOf(JsonElement entry) =>
        Encoding.UTF8.GetString(entry.GetProperty("key").GetBytesFromBase64());

    private static string[] Keys(JsonElement answer, string list) =>
        [.. answer.GetProperty(list).EnumerateArray().Select(KeyOf)];

    /// <summary>Returns the first keys ending in 1 that a watch of all keys delivers.</summary>
    private static async Task<SortedSet<string>> WatchAsync(HttpClient http, int count)
    {
        using var events = new StreamReader(await http.GetStreamAsync("watch?from=1"));
        var keys = new SortedSet<string>(StringComparer.Ordinal);
        while (keys.Count < count && await events.ReadLineAsync() is { } line)
        {
            if (line.Split("data: ") is ["", var data] && KeyOf(JsonElement.Parse(data)) is [.., '1'] key)
            {
                keys.Add(key);
            }
        }

        return keys;
    }
}
