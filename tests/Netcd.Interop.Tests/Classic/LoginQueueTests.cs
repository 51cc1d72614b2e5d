using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Classic;

public sealed class LoginQueueTests
{
    [LinuxFact]
    public async Task Passwords_of_v2_clients_wait_in_the_queue_of_logins()
    {
        await using EtcdProcess server =
            await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Arguments = ["--enable-v2"] });
        await SendAsync("PUT", "/v2/auth/users/root", "root:new"u8, """{"user":"root","password":"new"}""");
        await SendAsync("PUT", "/v2/auth/enable", "root:new"u8);

        RawAnswer[] refused = await Task.WhenAll(
            Enumerable.Range(0, 4 * Environment.ProcessorCount).Select(_ => SendAsync("GET", "/v2/keys", "root:x"u8)));

        Assert.All(refused, static response => Assert.Equal(401, response.Status));
        Assert.Equal(200, (await SendAsync("GET", "/v2/keys", "root:new"u8)).Status);
        Assert.Matches(
            """netcd_queue_wait_seconds_count\{queue="logins"\} [1-9]""",
            (await SendAsync("GET", "/metrics", "root:new"u8)).Body);

        // The member remembers the old password at this point.
        await SendAsync("PUT", "/v2/auth/users/root", "root:new"u8, """{"user":"root","password":"newer"}""");
        Assert.Equal(401, (await SendAsync("GET", "/v2/keys", "root:new"u8)).Status);
        Assert.Equal(200, (await SendAsync("GET", "/v2/keys", "root:newer"u8)).Status);

        Task<RawAnswer> SendAsync(string method, string path, ReadOnlySpan<byte> login, string body = "") =>
            RawHttp.AskAsync(
                server.Endpoint, method, path,
                [
                    new("Authorization", "Basic " + Convert.ToBase64String(login)),
                    new("Content-Type", "application/json"),
                ],
                body);
    }
}
