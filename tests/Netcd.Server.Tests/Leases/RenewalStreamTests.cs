using System.Net;
using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Rpc.Server;
using Netcd.Server.Grpc;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Leases;

public sealed class RenewalStreamTests
{
    private const string Method = "/test.Lease/KeepAlive";
    private const int Count = 4;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Renewals_run_concurrently_and_are_answered_in_order(bool lastFails)
    {
        // Each renewal waits for the next one, so they finish in reverse order.
        TaskCompletionSource[] done = [.. Enumerable.Range(0, Count).Select(static _ => new TaskCompletionSource())];
        var table = new RpcServiceTable();
        table.BidiStream(Method, call => new RenewalStreams().ServeAsync(call, async id =>
        {
            await (id == Count - 1 ? Task.CompletedTask : done[id + 1].Task);
            done[id].SetResult();
            return id == Count - 1 && lastFails
                ? throw new RpcException(RpcStatusCode.PermissionDenied, "denied")
                : new LeaseKeepAliveResponse { ID = id };
        }));
        var listener = new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = table };
        await using var server = new RpcServer(new RpcServerOptions { Listeners = { listener } });
        await server.StartAsync();
        using var channel = new RpcChannel(listener.BoundEndPoint!);
        await using RpcClientStream stream = channel.OpenStream(Method);

        for (int id = 0; id < Count; id++)
        {
            await stream.WriteAsync(new LeaseKeepAliveRequest { ID = id }.ToByteArray());
        }

        for (int id = 0; id < (lastFails ? Count - 1 : Count); id++)
        {
            Assert.Equal(id, LeaseKeepAliveResponse.Parser.ParseFrom((await ReadAsync()).Payload).ID);
        }

        if (lastFails)
        {
            Assert.Equal("denied", (await Assert.ThrowsAsync<RpcException>(ReadAsync)).Status.Message);
            return;
        }

        stream.CompleteWrites();
        Assert.True((await ReadAsync()).IsEnd);

        Task<RpcMessage> ReadAsync() => Soon.Async(stream.ReadAsync().AsTask());
    }
}
