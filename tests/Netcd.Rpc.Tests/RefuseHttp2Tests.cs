using System.Net;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Rpc.Server;

namespace Netcd.Rpc.Tests;

public sealed class RefuseHttp2Tests
{
    [Fact]
    public async Task Open_calls_end_and_new_connections_fail_until_http2_is_accepted_again()
    {
        var started = new TaskCompletionSource();
        var table = new RpcServiceTable();
        table.Unary("/test.Service/Wait", async (call, _) =>
        {
            started.SetResult();
            await Task.Delay(Timeout.Infinite, call.Cancellation);
        });
        table.Unary("/test.Service/Reply", (call, _) =>
        {
            call.Write("done"u8);
            return default;
        });
        await using TestServer server = await TestServer.StartAsync(
            new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = table });
        Task<byte[]> open = server.Channel.UnaryAsync("/test.Service/Wait", default).AsTask();
        await Soon.In(started.Task);

        server.Server.LimitGrpc(GrpcAccess.None);

        Assert.Equal(RpcStatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => Soon.In(open))).Code);
        using RpcChannel refused = server.NewChannel();
        RpcException failure = await Assert.ThrowsAsync<RpcException>(
            () => Soon.In(refused.UnaryAsync("/test.Service/Reply", default)));
        Assert.Equal(RpcStatusCode.Unavailable, failure.Code);

        server.Server.LimitGrpc(GrpcAccess.All);

        using RpcChannel accepted = server.NewChannel();
        Assert.Equal("done"u8.ToArray(), await Soon.In(accepted.UnaryAsync("/test.Service/Reply", default)));
    }

    [Fact]
    public async Task Only_our_own_clients_keep_and_get_connections_while_others_are_refused()
    {
        var table = new RpcServiceTable();
        table.Unary("/test.Service/Reply", (call, _) =>
        {
            call.Write("done"u8);
            return default;
        });
        await using TestServer server = await TestServer.StartAsync(
            new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = table });
        using var foreign = new HttpClient { DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };
        foreign.DefaultRequestVersion = HttpVersion.Version20;
        string url = $"http://{server.EndPoint}/test.Service/Reply";
        (await Soon.In(foreign.GetAsync(url))).Dispose();
        await Soon.In(server.Channel.UnaryAsync("/test.Service/Reply", default));

        server.Server.LimitGrpc(GrpcAccess.NetcdOnly);

        await Assert.ThrowsAsync<HttpRequestException>(() => Soon.In(foreign.GetAsync(url)));
        using RpcChannel own = server.NewChannel();
        foreach (RpcChannel channel in new[] { server.Channel, own })
        {
            Assert.Equal("done"u8.ToArray(), await Soon.In(channel.UnaryAsync("/test.Service/Reply", default)));
            Assert.Equal(0, channel.Generation);
        }
    }
}
