using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Core.Membership;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;
using Netcd.Server.Hosting;
using Netcd.Server.Tests.Support;
using Netcd.Server.Tests.Tls;
using Netcd.Server.Tls;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;
using static Netcd.Server.Tests.Access.AccessSetup;

namespace Netcd.Server.Tests.Access;

/// <summary>Nothing that was opened with an old password or a revoked certificate keeps working.</summary>
public sealed class WithdrawnAccessTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("simple")]
    [InlineData("jwt")]
    public async Task A_new_password_ends_the_streams_and_tokens_of_that_user_only(string tokens)
    {
        await using RunningServer server = await StartAsync(tokens);
        await using EtcdClient root = Connect(server.Endpoint(), "root");
        await root.Auth.AddUserAsync("app", Password);
        await root.Auth.GrantRoleAsync("app", "root");
        string token = await LogInAsync(root, "app");
        await using RpcClientStream<WatchRequest, WatchResponse> old = await WatchAsync(server, token);
        await using RpcClientStream<WatchRequest, WatchResponse> other =
            await WatchAsync(server, await LogInAsync(root, "root"));
        EtcdClient app = root.WithToken(token);
        await app.Auth.AddRoleAsync("first");
        await app.Auth.AddRoleAsync("second");

        await root.Auth.ChangePasswordAsync("app", "new");
        await root.PutAsync("k", "v");

        RpcException end = await Assert.ThrowsAsync<RpcException>(async () => await old.ReadAsync());
        Assert.Equal(new RpcStatus(RpcStatusCode.Unavailable, "etcdserver: invalid auth token"), end.Status);
        Assert.Single((await other.ReadAsync())!.Events);
        Exception? refusal = await Record.ExceptionAsync(() => app.Auth.AddUserAsync("spare", Password));
        Assert.Contains("invalid auth token", refusal?.Message);
    }

    [Theory]
    [InlineData("simple")]
    [InlineData("jwt")]
    public async Task Setting_the_same_password_again_ends_nothing(string tokens)
    {
        await using RunningServer server = await StartAsync(tokens);
        await using EtcdClient root = Connect(server.Endpoint(), "root");
        string token = await LogInAsync(root, "root");
        await using RpcClientStream<WatchRequest, WatchResponse> watch = await WatchAsync(server, token);

        await root.Auth.ChangePasswordAsync("root", Password);

        await root.PutAsync("k", "v");
        Assert.Single((await watch.ReadAsync())!.Events);
        await root.WithToken(token).Auth.AddRoleAsync("new");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_watch_resumes_only_if_its_client_knows_the_new_password(bool usesProxy)
    {
        await using RunningServer server = await StartAsync("simple");
        await using var proxy = usesProxy ? await server.StartProxyAsync() : null;
        await using EtcdClient root = Connect(server.Endpoint(), "root");
        await root.Auth.AddUserAsync("app", Password);
        await root.Auth.GrantRoleAsync("app", "root");
        await using EtcdClient app = Connect(proxy?.Address!.ToString() ?? server.Endpoint(), "app");
        await using EtcdWatch watch = await app.WatchAsync("k");
        await using var changes = watch.GetAsyncEnumerator();

        await root.Auth.ChangePasswordAsync("app", Password);
        await root.PutAsync("k", "one");
        Assert.True(await Soon.Async(changes.MoveNextAsync().AsTask()));

        await root.Auth.ChangePasswordAsync("app", "new");
        await root.PutAsync("k", "two");
        Exception? end = await Record.ExceptionAsync(() => Soon.Async(changes.MoveNextAsync().AsTask()));
        Assert.Contains("authentication failed", end?.Message);
    }

    [Theory]
    [InlineData(300, false)]
    [InlineData(60, true)]
    public void The_lifetime_of_simple_tokens_is_not_ignored_in_silence_for_JWT(int seconds, bool warns)
    {
        File.WriteAllText(_folder["key"], new string('k', 64));
        var log = new RecordingLog();
        var options = new AuthOptions
        {
            Token = $"jwt,sign-method=HS256,priv-key={_folder["key"]}",
            TokenTtl = TimeSpan.FromSeconds(seconds),
        };

        Startup.Parts.AuthTokenSettings.Build(options, TimeProvider.System, log);

        Assert.Equal(warns, log.Has("--auth-token-ttl has no effect"));
    }

    [Fact]
    public async Task A_revoked_certificate_loses_its_open_connections_and_others_keep_theirs()
    {
        using var authority = new TestAuthority();
        using X509Certificate2 revoked = authority.Issue("revoked"), kept = authority.Issue("kept");
        authority.Revoke(authority.Issue("unused"));
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Newest, options =>
            options.WithCertificates(authority) with
            {
                Tls = new() { Client = MutualTls(authority) with { CrlFile = authority.CrlFile } },
            });
        await using EtcdClient writer = Connect(server.Endpoint(), tls: ClientTls(authority, "kept"));
        using var http1 = await WatchAsync(server, authority, "revoked", new(1, 1));
        using var http2 = await WatchAsync(server, authority, "revoked", new(2, 0));
        using var other = await WatchAsync(server, authority, "kept", new(2, 0));

        authority.Revoke(revoked);

        await Assert.ThrowsAnyAsync<IOException>(() => Soon.Async(http1.ReadLineAsync()));
        await Assert.ThrowsAnyAsync<IOException>(() => Soon.Async(http2.ReadLineAsync()));
        await writer.PutAsync("k", "v");
        Assert.Contains("events", await Soon.Async(other.ReadLineAsync()));
    }

    [Fact]
    public async Task A_member_closes_its_own_connection_to_a_peer_whose_certificate_is_revoked()
    {
        using var authority = new TestAuthority();
        using X509Certificate2 revoked = authority.Issue("peer", address: System.Net.IPAddress.Loopback);
        authority.Revoke(authority.Issue("unused"));
        TlsEndpointOptions own = MutualTls(authority);
        await using TlsServer peer = await TlsServer.StartAsync(
            own with { CertFile = authority.CertFile("peer"), KeyFile = authority.KeyFile("peer") });
        TlsEndpoint member = TlsEndpoint.OfPeers(
            new EtcdOptions { Tls = new() { Peer = own with { CrlFile = authority.CrlFile } } }, NullLog.Instance)!;
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = member.ForClient() });
        Task<string> AskAsync() => http.GetStringAsync($"https://{peer.EndPoint}/");
        Assert.Equal("hello", await AskAsync());

        authority.Revoke(revoked);

        await Soon.Async(UntilRefusedAsync());

        async Task UntilRefusedAsync()
        {
            while ((await Record.ExceptionAsync(AskAsync))?.ToString().Contains(" revoked") != true)
            {
                await Task.Delay(50);
            }
        }
    }

    private static async Task<string> LogInAsync(EtcdClient client, string user) =>
        AuthenticateResponse.Parser.ParseFrom(await client.Raw.CallAsync(
            "/etcdserverpb.Auth/Authenticate",
            new AuthenticateRequest { Name = user, Password = Password }.ToByteArray())).Token;

    private static async Task<RpcClientStream<WatchRequest, WatchResponse>> WatchAsync(
        RunningServer server, string token)
    {
        RpcClientStream<WatchRequest, WatchResponse> stream = server.Channel.OpenStream<WatchRequest, WatchResponse>(
            "/etcdserverpb.Watch/Watch", WatchResponse.Parser, new() { Metadata = [new("token", token)] });
        await stream.WriteAsync(new WatchRequest { CreateRequest = new() { Key = ByteString.CopyFromUtf8("k") } });
        Assert.False((await stream.ReadAsync())!.Canceled);
        return stream;
    }

    private static async Task<StreamReader> WatchAsync(
        RunningServer server, TestAuthority ca, string name, Version http)
    {
        var client = new HttpMessageInvoker(
            new SocketsHttpHandler { SslOptions = ClientTls(ca, name).ToHttp("127.0.0.1") });
        using HttpRequestMessage request =
            Request("POST", $"https://{server.Endpoint()}/v3/watch", """{"create_request":{"key":"aw=="}}""");
        (request.Version, request.VersionPolicy) = (http, HttpVersionPolicy.RequestVersionExact);
        var lines = new StreamReader(await (await client.SendAsync(request, default)).Content.ReadAsStreamAsync());
        Assert.Contains("created", await lines.ReadLineAsync());
        return lines;
    }

    private Task<RunningServer> StartAsync(string tokens)
    {
        File.WriteAllText(_folder["key"], new string('k', 64));
        string flag = tokens == "jwt" ? $"jwt,sign-method=HS256,priv-key={_folder["key"]}" : tokens;
        return RunningServer.StartAsync(
            EtcdRelease.Newest, options => (options with { Auth = new() { Token = flag } }).WithRoot());
    }
}
