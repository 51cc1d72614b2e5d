using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Client.Tests.Applications;

public sealed class TokenLifetimeTests
{
    [Fact]
    public async Task Open_watch_keeps_its_token_until_the_password_changes()
    {
        var clock = new ManualTimeProvider();
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(1, clock, new() { RootPassword = "secret" });
        await using EtcdClient root = etcd.CreateClient(new() { Clock = new RealClock(), RequestTimeout = null });
        byte[] login = await root.Raw.CallAsync(
            "/etcdserverpb.Auth/Authenticate",
            new AuthenticateRequest { Name = "root", Password = "secret" }.ToByteArray());
        EtcdClient watcher = root.WithToken(AuthenticateResponse.Parser.ParseFrom(login).Token);
        await using EtcdWatch first = await watcher.WatchAsync("a");

        clock.Advance(TimeSpan.FromHours(1));

        await using EtcdWatch second = await watcher.WatchAsync("b");
        await root.Auth.ChangePasswordAsync("root", "new");
        EtcdException refusal = await Assert.ThrowsAsync<EtcdException>(() => watcher.GetAsync("a"));
        Assert.Equal(RpcStatusCode.Unauthenticated, refusal.Code);
    }

    /// <summary>Keeps the client from jumping with the member's clock, which could make it reconnect.</summary>
    private sealed class RealClock : TimeProvider;
}
