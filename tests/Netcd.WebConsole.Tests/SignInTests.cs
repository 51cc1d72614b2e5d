using System.Net;
using Microsoft.Extensions.Time.Testing;
using Netcd.Client;
using Netcd.Server.Hosting;
using Netcd.Testing;
using Netcd.TestSupport;
using Netcd.WebConsole.Local;
using Netcd.WebConsole.Sessions;

namespace Netcd.WebConsole.Tests;

/// <summary>Access to keys needs more than a cookie, and ends with the session.</summary>
public sealed class SignInTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = new();
    private InMemoryEtcd _etcd = null!;
    private ConsoleSite _site = null!;
    private string _cookie = "";

    public async Task InitializeAsync()
    {
        _etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { RootPassword = "secret" });
        await using EtcdClient root = _etcd.CreateClient();
        _site = new ConsoleSite(new ConsoleSettings(
            root.Options with { User = null, Password = "", Clock = _clock, RequestTimeout = null }));
    }

    public async Task DisposeAsync()
    {
        await _site.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [Fact]
    public async Task A_changed_password_leads_back_to_the_sign_in()
    {
        await SignInAsync();
        await using EtcdClient root = _etcd.CreateClient();

        await root.Auth.ChangePasswordAsync("root", "new");

        Assert.Equal(401, await StatusAsync("GET", "keys"));
    }

    [Fact]
    public async Task The_cookie_of_a_browser_is_useless_without_its_proof()
    {
        await SignInAsync("proof");

        Assert.Equal(401, await StatusAsync("GET", "keys"));
        Assert.Equal(401, await StatusAsync("GET", "keys", "other"));
        await StatusAsync("DELETE", "session");
        Assert.Equal(200, await StatusAsync("GET", "keys", "proof"));
    }

    [Fact]
    public async Task A_session_expires_when_it_is_idle()
    {
        await SignInAsync();

        _clock.Advance(TimeSpan.FromHours(8));

        Assert.Equal(401, await StatusAsync("GET", "keys"));
    }

    [Fact]
    public async Task A_session_in_use_expires_after_a_day()
    {
        await SignInAsync();
        foreach (int status in (int[])[200, 200, 200, 401])
        {
            _clock.Advance(TimeSpan.FromHours(6));
            Assert.Equal(status, await StatusAsync("GET", "keys"));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_live_view_ends_with_its_session(bool signsOut)
    {
        await SignInAsync();
        TestExchange view = Request("GET", "watch");
        Task watching = _site.HandleAsync(view).AsTask();
        await view.SentAsync(": open");

        if (signsOut)
        {
            await StatusAsync("DELETE", "session");
        }
        else
        {
            _clock.Advance(TimeSpan.FromHours(8));
        }

        await Soon.Async(watching);
        Assert.Contains("unauthenticated", view.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_browser_gets_no_cookie_from_the_local_server()
    {
        await using LocalServer server = LocalServer.Start(_site, new IPEndPoint(IPAddress.Loopback, 0));
        using var browser = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false });
        browser.DefaultRequestHeaders.Add("Accept", "text/html");
        var url = new Uri(server.Url);
        var api = new Uri(url, "/console/api/session");

        using HttpResponseMessage redirect = await browser.GetAsync(url);

        Assert.False(redirect.Headers.Contains("Set-Cookie"));
        Assert.Equal(HttpStatusCode.Forbidden, (await browser.GetAsync(api)).StatusCode);
        browser.DefaultRequestHeaders.Add("X-Netcd-Console-Key", $"{redirect.Headers.Location}".Split("#key=")[1]);
        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync(api)).StatusCode);
    }

    [Fact]
    public async Task A_member_without_gateway_and_users_shows_its_state_but_no_keys()
    {
        await using InMemoryEtcd open = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions
        {
            OpenPorts = true,
            Configure = static options => options with { Http = new HttpOptions { EnableGateway = false } },
        });
        using var http = new HttpClient { BaseAddress = new Uri(open.Members[0].Url + "/console/api/") };
        async Task<HttpStatusCode> GetAsync(string call) =>
            (await http.GetAsync(new Uri(call, UriKind.Relative))).StatusCode;

        Assert.Equal(HttpStatusCode.OK, await GetAsync("overview"));
        string[] calls = ["keys", "key?key=YQ", "search?q=a", "history?key=YQ", "deleted", "live", "watch"];
        foreach (string call in calls)
        {
            Assert.Equal((call, HttpStatusCode.Forbidden), (call, await GetAsync(call)));
        }
    }

    private async Task SignInAsync(string? proof = null)
    {
        TestExchange signIn = Request("POST", "session", proof, """{"name":"root","password":"secret"}""");
        await _site.HandleAsync(signIn);
        _cookie = signIn.ResponseHeaders["Set-Cookie"].Split(';')[0];
    }

    private async Task<int> StatusAsync(string method, string call, string? proof = null)
    {
        TestExchange exchange = Request(method, call, proof);
        await _site.HandleAsync(exchange);
        return exchange.Status;
    }

    private TestExchange Request(string method, string call, string? proof = null, string? body = null)
    {
        var exchange = new TestExchange(method, "/console/api/" + call, "", body);
        exchange.RequestHeaders["X-Netcd-Console"] = "1";
        exchange.RequestHeaders["Cookie"] = _cookie;
        if (proof is not null)
        {
            exchange.RequestHeaders["X-Netcd-Console-Proof"] = proof;
        }

        return exchange;
    }
}
