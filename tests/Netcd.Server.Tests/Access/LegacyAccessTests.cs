using Netcd.Core.Membership;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;
using static Netcd.Server.Tests.Access.AccessSetup;

namespace Netcd.Server.Tests.Access;

public sealed class LegacyAccessTests
{
    [Fact]
    public async Task Members_are_listed_but_not_changed_while_v3_authentication_is_enabled()
    {
        await using RunningServer server =
            await RunningServer.StartAsync(EtcdRelease.V35, static options => options.WithV2().WithRoot());

        (int status, string body) = await server.SendAsync(
            "PUT", $"/v2/members/{server.Member.MemberId:x}", """{"peerURLs":["http://127.0.0.1:1"]}""");

        Assert.Equal((401, true), (status, body.Contains("etcdctl --user")));
        Assert.Contains(server.PeerUrl(), (await server.SendAsync("GET", "/v2/members")).Body);
        Assert.Equal(201, (await server.SendAsync("PUT", "/v2/keys/k?value=v")).Status);
    }

    [Fact]
    public async Task Guests_get_only_what_is_granted_and_the_usual_revocation_succeeds()
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.V35, AccessSetup.WithV2);
        await server.SendAsync("PUT", "/v2/keys/public/k?value=v");
        await server.EnableV2AuthAsync();

        Assert.Equal(401, (await server.SendAsync("GET", "/v2/keys/public/k")).Status);
        Assert.Equal(
            200, await ChangeGuestAsync("""{"role":"guest","revoke":{"kv":{"read":["/*"],"write":["/*"]}}}"""));
        Assert.Equal(200, await ChangeGuestAsync("""{"role":"guest","grant":{"kv":{"read":["/public/*"]}}}"""));
        Assert.Equal(200, (await server.SendAsync("GET", "/v2/keys/public/k")).Status);

        // This would leave the grant in force, so it must not look like a success.
        Assert.Equal(400, await ChangeGuestAsync("""{"role":"guest","revoke":{"kv":{"read":["/*"]}}}"""));

        async Task<int> ChangeGuestAsync(string json) =>
            (await server.SendAsync("PUT", "/v2/auth/roles/guest", json, V2Root())).Status;
    }

    [Theory]
    [InlineData("/v2/keys/k?wait=true&stream=true")]
    [InlineData("/v1/watch/k")]
    public async Task A_watch_gets_no_value_after_its_password_has_changed(string watch)
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.V35, AccessSetup.WithV2);
        await server.EnableV2AuthAsync();
        Task<(int, string Body)> watching = server.SendAsync("GET", watch, null, V2Root());
        await Soon.TrueAsync(() => server.Member.V2.Store.Watches.Count == 1);

        await server.SendAsync("PUT", "/v2/auth/users/root", """{"user":"root","password":"new"}""", V2Root());
        Assert.Equal(201, (await server.SendAsync("PUT", "/v2/keys/k?value=hunter2", null, V2Root("new"))).Status);

        Assert.DoesNotContain("hunter2", (await Soon.Async(watching)).Body);
    }
}
