using System.Text.Json;
using Netcd.Client;
using Netcd.Protocol.Auth;
using Netcd.Testing;
using Netcd.WebConsole.Sessions;

namespace Netcd.WebConsole.Tests;

public sealed class UserTests : IAsyncLifetime
{
    private InMemoryEtcd _etcd = null!;
    private EtcdClient _root = null!;
    private ConsoleClient _console = null!;

    public async Task InitializeAsync()
    {
        _etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { RootPassword = "secret" });
        _root = _etcd.CreateClient();
        await _root.Auth.AddRoleAsync("team");
        await _root.Auth.GrantPermissionAsync("team", Permission.Types.Type.Read, EtcdKeys.Prefix("app/"));
        await _root.Auth.AddUserAsync("ann", "pass");
        await _root.Auth.GrantRoleAsync("ann", "team");
        await _root.Kv.PutAsync("app/1", "one");
        await _root.Kv.PutAsync("other", "secret");
        _console = new ConsoleClient(new ConsoleSettings(_root.Options with { User = null, Password = "" }));
    }

    public async Task DisposeAsync()
    {
        await _console.DisposeAsync();
        await _root.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [Fact]
    public async Task Strangers_are_asked_to_sign_in_and_see_nothing()
    {
        Assert.True((await _console.GetAsync("session")).GetProperty("needsLogin").GetBoolean());
        foreach (string call in (string[])["keys", "key?key=b3RoZXI", "history?key=b3RoZXI", "deleted", "watch", "overview", "search?q=o",
            "export", "users", "largest", "load", "lease?id=1"])
        {
            Assert.Equal((call, 401), (call, (await _console.SendAsync("GET", call)).Status));
        }
    }

    [Fact]
    public async Task A_wrong_password_is_refused()
    {
        TestExchange refused = await _console.SendAsync("POST", "session", """{"name":"ann","password":"guess"}""");
        Assert.Equal((401, "unauthenticated"), (refused.Status, refused.Json.GetProperty("code").GetString()));
        Assert.Null(_console.Cookie);
    }

    [Fact]
    public async Task A_user_has_exactly_the_rights_of_the_roles()
    {
        TestExchange session = await _console.SendAsync("POST", "session", """{"name":"ann","password":"pass"}""");
        Assert.Equal(("ann", false, false), (session.Json.GetProperty("user").GetString(), session.Json.GetProperty("needsLogin").GetBoolean(), session.Json.GetProperty("canWrite").GetBoolean()));
        Assert.Contains("HttpOnly; SameSite=Strict", session.ResponseHeaders["Set-Cookie"], StringComparison.Ordinal);

        JsonElement entry = Assert.Single((await _console.GetAsync("keys")).GetProperty("entries").EnumerateArray());
        Assert.Equal(("app/", 1), (entry.GetProperty("name").GetString(), entry.GetProperty("count").GetInt32()));
        await _console.GetAsync("keys?prefix=YXBwLw");
        Assert.Equal(403, (await _console.SendAsync("GET", "key?key=b3RoZXI")).Status);
        Assert.Equal(403, (await _console.SendAsync("PUT", "key", """{"key":"YXBwLzE=","value":"","ifRevision":null,"lease":null}""")).Status);
        Assert.Equal(403, (await _console.SendAsync("GET", "watch?prefix=b3RoZXI")).Status);
        Assert.Equal("healthy", (await _console.GetAsync("overview")).GetProperty("state").GetString());

        Assert.Equal(204, (await _console.SendAsync("DELETE", "session")).Status);
        Assert.Equal(401, (await _console.SendAsync("GET", "keys")).Status);
    }

    [Fact]
    public async Task Root_may_write()
    {
        TestExchange session = await _console.SendAsync("POST", "session", """{"name":"root","password":"secret"}""");
        Assert.True(session.Json.GetProperty("canWrite").GetBoolean());
        Assert.Equal(200, (await _console.SendAsync("PUT", "key", """{"key":"YXBwLzE=","value":"","ifRevision":null,"lease":null}""")).Status);
    }
}
