using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Core.Membership;
using Netcd.Server.Gateway;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Gateway;

public sealed class AbandonedCallTests
{
    [Theory]
    [InlineData("kv/put", """{"key":"YQ=="}""")]
    [InlineData("kv/deleterange", """{"key":"YQ=="}""")]
    [InlineData("kv/txn", """{"success":[{"request_put":{"key":"YQ=="}}]}""")]
    [InlineData("lease/grant", """{"TTL":60}""")]
    [InlineData("lock/unlock", """{"key":"YQ=="}""")]
    [InlineData("election/proclaim", """{"leader":{"name":"YQ==","key":"YQ==","rev":1,"lease":1}}""")]
    public async Task Half_closed_client_gets_a_prompt_response_but_its_stalled_write_is_dropped(
        string call, string body)
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Parse("3.6")!);
        Assert.Contains("\"revision\":\"1\"", await Soon.Async(SendAndCloseAsync(server, "kv/txn", "{}")));

        server.Scheduler.Writes.Enter(int.MaxValue);
        Assert.Contains("context canceled", await Soon.Async(SendAndCloseAsync(server, call, body)));
        server.Scheduler.Writes.Leave(int.MaxValue);
    }

    [Fact]
    public void Write_whose_body_waited_long_is_dropped_as_soon_as_the_close_is_seen()
    {
        using var call = new CancellationTokenSource();
        using var closed = new CancellationTokenSource();
        using var timer = new AbandonedCallTimer(call, closed.Token, isWrite: true, TimeSpan.FromSeconds(3));
        Assert.False(call.IsCancellationRequested);

        closed.Cancel();

        Assert.True(call.IsCancellationRequested);
    }

    private static async Task<string> SendAndCloseAsync(RunningServer server, string call, string body)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, server.Http.BaseAddress!.Port);
        using var response = new StreamReader(client.GetStream());
        await client.Client.SendAsync(Encoding.ASCII.GetBytes(
            $"POST /v3/{call} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
        client.Client.Shutdown(SocketShutdown.Send);
        return await response.ReadToEndAsync();
    }
}
