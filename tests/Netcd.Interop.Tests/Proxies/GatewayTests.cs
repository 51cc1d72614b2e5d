using System.Net;
using System.Net.Sockets;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Proxies;

/// <summary><c>etcd gateway start</c> in front of real servers.</summary>
public sealed class GatewayTests
{
    [ExtendedFact]
    public async Task Clients_and_pages_pass_through_and_a_dead_endpoint_is_left_out()
    {
        Toolset tools = RealEtcd.V35;
        await using EtcdProcess server = await EtcdProcess.StartAsync(tools.Etcd);
        using var dead = new DeadPort();
        await using ProxyProcess gateway = await ProxyProcess.StartAsync(NetcdServer.Path, ProxyProcess.Gateway, $"http://{dead.Endpoint},{server.ClientUrl}");
        for (int i = 0; i < 3; i++)
        {
            Assert.Equal("OK\n", gateway.Ctl(tools, "put", "k", $"{i}").StdoutText);
        }

        Assert.Equal("k\n2\n", server.Ctl(tools, "get", "k").StdoutText);
        using var http = new HttpClient();
        Assert.Equal("{\"health\":\"true\",\"reason\":\"\"}", await http.GetStringAsync(new Uri($"http://{gateway.Endpoint}/health")));
        Assert.Single(gateway.Log.Messages("deactivated endpoint"));
        Assert.Equal(128 + 15, await gateway.TerminateAsync());
    }

    [ExtendedFact]
    public async Task An_endpoint_that_comes_back_is_used_again()
    {
        Toolset tools = RealEtcd.V35;
        await using EtcdProcess server = await EtcdProcess.StartAsync(tools.Etcd);
        await using ProxyProcess gateway = await ProxyProcess.StartAsync(NetcdServer.Path, ProxyProcess.Gateway, server.Endpoint, "--retry-delay=100ms");
        await server.KillAsync();

        // No endpoint is left: connections are closed at once.
        using (var client = new TcpClient())
        {
            await client.ConnectAsync("127.0.0.1", gateway.Port);
            Assert.Equal(0, await client.GetStream().ReadAsync(new byte[1]));
        }

        await server.RestartAsync();
        await gateway.Log.LineAsync("\"activated\"").WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal("OK\n", gateway.Ctl(tools, "put", "k", "v").StdoutText);
    }

    [LinuxTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_large_transfer_to_a_slow_reader_arrives_intact_and_so_does_its_end(bool isReset)
    {
        using var member = new TcpListener(IPAddress.Loopback, 0);
        member.Start();
        await using ProxyProcess gateway =
            await ProxyProcess.StartAsync(NetcdServer.Path, ProxyProcess.Gateway, $"{member.LocalEndpoint}");
        using var client = new TcpClient { ReceiveBufferSize = 8 << 10 };
        await client.ConnectAsync("127.0.0.1", gateway.Port);
        NetworkStream stream = client.GetStream();
        await stream.WriteAsync(new byte[1]);
        using Socket accepted = await Soon.Async(AcceptAsync());
        byte[] sent = new byte[16 << 20], received = new byte[sent.Length];
        new Random(1).NextBytes(sent);

        await Soon.Async(Task.WhenAll(accepted.SendAsync(sent), stream.ReadExactlyAsync(received).AsTask()));

        Assert.True(sent.AsSpan().SequenceEqual(received));
        if (isReset)
        {
            // The gateway must close both directions, so that writing fails sooner or later.
            accepted.Close(timeout: 0);
            await Assert.ThrowsAsync<IOException>(() => Soon.Async(WriteForeverAsync()));
            return;
        }

        accepted.Shutdown(SocketShutdown.Send);
        Assert.Equal(0, await Soon.Async(stream.ReadAsync(received).AsTask()));
        await stream.WriteAsync(new byte[1]);
        Assert.Equal(1, await Soon.Async(accepted.ReceiveAsync(received)));

        // Waiting for the gateway may have made a connection too, which sends nothing.
        async Task<Socket> AcceptAsync()
        {
            while (true)
            {
                Socket next = await member.AcceptSocketAsync();
                if (await next.ReceiveAsync(new byte[1]) == 1)
                {
                    return next;
                }

                next.Dispose();
            }
        }

        async Task WriteForeverAsync()
        {
            while (true)
            {
                await stream.WriteAsync(sent);
            }
        }
    }

    [ExtendedTheory]
    [InlineData("gateway")]
    [InlineData("gateway start --listen-addr=bad")]
    [InlineData("gateway start --endpoints=a:b:c:d")]
    [InlineData("gateway start --endpoints=")]
    [InlineData("gateway start --listen-addr=127.0.0.1:23790 --endpoints=127.0.0.1:23790")]
    [InlineData("grpc-proxy")]
    [InlineData("grpc-proxy start --resolver-prefix=a")]
    [InlineData("grpc-proxy start --resolver-ttl=1")]
    [InlineData("grpc-proxy start --resolver-prefix=a --resolver-ttl=1 --advertise-client-url=")]
    public void Command_lines_that_do_not_serve_print_what_etcd_prints(string line)
    {
        CommandResult[] results = [.. new[] { RealEtcd.V35.Etcd, NetcdServer.Path }.Select(program => ProcessRunner.Run(program, line.Split(' '), Ctl.Timeout))];
        Assert.Equal(results[0].ExitCode, results[1].ExitCode);
        Assert.Equal(results[0].StdoutText, results[1].StdoutText);
        Assert.Equal(WithoutLog(results[0].StderrText), WithoutLog(results[1].StderrText));
    }

    [ExtendedTheory]
    [InlineData("gateway start")]
    [InlineData("grpc-proxy start")]
    public void Help_names_the_flags_of_etcd_with_types_and_defaults(string command)
    {
        string[][] flags = [.. new[] { RealEtcd.V35.Etcd, NetcdServer.Path }.Select(program => Flags(program, command))];
        Assert.Empty(flags[0].Except(flags[1]));
    }

    private static string[] Flags(string program, string command)
    {
        CommandResult help = ProcessRunner.Run(program, [.. command.Split(' '), "--help"], Ctl.Timeout);
        return [.. help.StdoutText.Split('\n').Where(static l => l.StartsWith("  ", StringComparison.Ordinal) && l.Contains("--", StringComparison.Ordinal))
            .Select(static l => $"{l.Trim().Split("   ")[0]}{(l.LastIndexOf("(default ", StringComparison.Ordinal) is > 0 and int at && l.EndsWith(')') ? l[at..] : "")}")];
    }

    private static string WithoutLog(string text) => string.Join('\n', text.Split('\n').Where(static l => !l.StartsWith('{')));
}
