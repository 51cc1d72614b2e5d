using System.Net;
using System.Net.Sockets;
using Netcd.Rpc.Http;
using Netcd.Rpc.Server;

namespace Netcd.Rpc.Tests;

/// <summary>A thread outside of the pool stands in for the one that polls sockets.</summary>
public sealed class PollingThreadTests
{
    [Fact]
    public async Task Backlog_of_connections_is_served_on_the_pool()
    {
        await using TestServer server = await TestServer.StartAsync(static _ => { });
        var page = new Page();
        var settings = new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Plain = page, IsShort = _ => true };
        await using var listener = new SocketListener(settings, server.Server);
        listener.Bind();
        listener.Listen();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)settings.BoundEndPoint!);
        await client.Client.SendAsync("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"u8.ToArray());

        RunOnThread(listener.Start);

        Assert.True(await Soon.In(page.IsOnPool.Task));
    }

    [Fact]
    public async Task Bytes_that_are_always_ready_are_copied_on_the_pool()
    {
        byte[] bytes = new byte[100_000];
        new Random(1).NextBytes(bytes);
        using var source = new MemoryStream(bytes);
        using var target = new PoolOnlyStream();
        Task copied = null!;

        RunOnThread(() => copied = PollingThread.CopyAsync(source, target, 4096, default));

        await Soon.In(copied);
        Assert.Equal(bytes, target.ToArray());
    }

    private static void RunOnThread(ThreadStart action)
    {
        var thread = new Thread(action);
        thread.Start();
        thread.Join();
    }

    private sealed class Page : IHttpHandler
    {
        public TaskCompletionSource<bool> IsOnPool { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ValueTask HandleAsync(HttpExchange exchange)
        {
            IsOnPool.SetResult(Thread.CurrentThread.IsThreadPoolThread);
            return exchange.WriteAsync(200, "text/plain", "page");
        }
    }

    private sealed class PoolOnlyStream : MemoryStream
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Assert.True(Thread.CurrentThread.IsThreadPoolThread);
            return base.WriteAsync(buffer, cancellationToken);
        }
    }
}
