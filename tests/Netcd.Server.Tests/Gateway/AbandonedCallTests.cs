using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Core.Membership;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Gateway;

public sealed class AbandonedCallTests
{
    private const string Txn = """{"success":[{"request_put":{"key":"YQ=="}}]}""";

    [Fact]
    public async Task Half_closed_client_gets_a_prompt_response_but_its_stalled_call_is_dropped()
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Parse("3.6")!);
        Assert.Contains("\"revision\":\"2\"", await Soon.Async(SendAndCloseAsync(server)));

        server.Scheduler.Writes.Enter(int.MaxValue);
        Assert.Contains("context canceled", await Soon.Async(SendAndCloseAsync(server)));
        server.Scheduler.Writes.Leave(int.MaxValue);
    }

    private static async Task<string> SendAndCloseAsync(RunningServer server)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, server.Http.BaseAddress!.Port);
        using var response = new StreamReader(client.GetStream());
        await client.Client.SendAsync(Encoding.ASCII.GetBytes(
            $"POST /v3/kv/txn HTTP/1.1\r\nHost: localhost\r\nContent-Length: {Txn.Length}\r\n\r\n{Txn}"));
        client.Client.Shutdown(SocketShutdown.Send);
        return await response.ReadToEndAsync();
    }
}
